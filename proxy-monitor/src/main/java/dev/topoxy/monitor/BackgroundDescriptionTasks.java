package dev.topoxy.monitor;

import dev.topoxy.filters.coordinator.version.CurrentVersion;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.support.TaskQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Runs the diagnosis's calls to the description store in the background, because they may take seconds. It stores the
 * topology versions that were observed in the traffic. It also reads the topic names of new versions, which show the
 * applications downstream of a problem.
 */
final class BackgroundDescriptionTasks {

    private final TaskQueue queue;

    /** The version of each application that was last read for the lineage. */
    private final Map<String, CurrentVersion> read = new HashMap<>();

    BackgroundDescriptionTasks(TaskQueue queue) {
        this.queue = queue;
    }

    /** Starts to store observed versions and to read new ones, unless the work of the last call is still running. */
    void start(ApplicationSources sources, Set<String> applications) {
        if (!queue.isIdle()) {
            return;
        }
        if (sources.versions().needsUpdate()) {
            queue.execute(sources.versions()::update);
        }
        GroupCatalog catalog = sources.catalog();
        read.keySet().retainAll(applications);
        // A single application delays no other, so most sidecars read nothing.
        if (applications.size() > 1 && catalog.isLoaded() && catalog.allowsBackgroundReads()) {
            applications.forEach(name -> catalog.current(name).ifPresent(version -> {
                if (!version.equals(read.put(name, version))) {
                    queue.execute(() -> read(catalog, name));
                }
            }));
        }
    }

    private static void read(GroupCatalog catalog, String name) {
        try {
            var unused = catalog.names(name);
        } catch (DescriptionUnavailableException e) {
            // Without some of its topics, the application may be missing among those that a problem affects.
        }
    }
}
