package dev.topoxy.filters.description.lineage;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings for the export of lineage events.
 *
 * @param url HTTP or HTTPS endpoint for POST requests
 * @param token the bearer token; never logged
 * @param namespace the namespace of jobs
 * @param datasetNamespace the namespace of topics
 * @param timeout the timeout of a request
 * @param queue the maximum number of queued events
 */
public record OpenLineageSettings(
        URI url, Optional<String> token, String namespace, String datasetNamespace, Duration timeout, int queue) {

    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    public static final int DEFAULT_QUEUE = 256;

    /** Omits the token, so that it is never logged. */
    @Override
    public String toString() {
        return "OpenLineageSettings[url=" + url + ", namespace=" + namespace + ", datasetNamespace=" + datasetNamespace
                + ", timeout=" + timeout + ", queue=" + queue + "]";
    }
}
