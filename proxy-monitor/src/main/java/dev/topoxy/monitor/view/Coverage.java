package dev.topoxy.monitor.view;

import dev.topoxy.filters.coordinator.version.GroupCatalog;
import java.util.ArrayList;
import java.util.List;

/** Says what an answer about all applications of a cluster may lack, as sentences for the user. Does not block. */
public record Coverage(Applications applications) {

    public static final String RESTRICTED = "This answer only covers the applications that you may view at this proxy.";
    public static final String OWN_CLIENTS = "This proxy only knows its own clients.";

    /** Returns what this caller can never learn from this proxy. */
    public List<String> limits() {
        List<String> limits = new ArrayList<>();
        if (applications.groups().isRestricted()) {
            limits.add(RESTRICTED);
        }
        if (!applications.isShared() && applications.groups().lag().isEmpty()) {
            limits.add(OWN_CLIENTS);
        }
        limits.add("Applications that use no proxy are only known with --discover.");
        return limits;
    }

    /** Returns the faults that keep this proxy from knowing applications that it should know. */
    public List<String> gaps() {
        GroupCatalog groups = applications.groups();
        List<String> gaps = new ArrayList<>();
        applications.whyIncomplete().ifPresent(gaps::add);
        groups.outage().ifPresent(gaps::add);
        gaps.addAll(groups.conflicts());
        if (!groups.isLoaded()) {
            gaps.add("The description store has not been read yet.");
        }
        return gaps;
    }
}
