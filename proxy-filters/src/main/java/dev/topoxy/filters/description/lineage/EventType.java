package dev.topoxy.filters.description.lineage;

import java.net.URI;

/** The kinds of OpenLineage events that can carry a topology. */
public enum EventType {
    /** A {@code JobEvent}, which describes a job without a run. */
    JOB,
    /** A {@code RunEvent}, which reports each topology as the start of a run. */
    RUN;

    /**
     * Returns the event type that the data catalog at this URL accepts. DataHub, which is recognized by the path of its
     * URL, only accepts run events.
     */
    public static EventType acceptedBy(URI url) {
        return String.valueOf(url.getPath()).contains("/openapi/openlineage/") ? RUN : JOB;
    }
}
