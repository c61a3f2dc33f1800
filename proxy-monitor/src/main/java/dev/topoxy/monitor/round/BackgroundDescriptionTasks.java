package dev.topoxy.monitor.round;

import dev.topoxy.filters.coordinator.version.CurrentVersion;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.support.TaskQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Calls the store of topology descriptions in the background, because a call may take seconds and would delay the
 * diagnosis. There are three tasks. The first stores the topology versions that were observed in the traffic. The second
 * reads the topic names of each new version and its history, because the diagnosis only uses those that are in
 * memory. The third updates the lineage in the data catalog.
 */
final class BackgroundDescriptionTasks {

    private final TaskQueue queue;
    private final Consumer<LineageExporter> updateLineage;

    /** For each application, the topology version whose topic names were read last. */
    private final Map<String, CurrentVersion> read = new HashMap<>();

    /** The applications whose description the diagnosis has missed since the last start. */
    private final Set<String> missed = ConcurrentHashMap.newKeySet();

    BackgroundDescriptionTasks(TaskQueue queue, Consumer<LineageExporter> updateLineage) {
        this.queue = queue;
        this.updateLineage = updateLineage;
    }

    /**
     * Starts to store the observed versions and to read the new versions, unless the tasks of the previous call are
     * still running.
     */
    void start(ApplicationSources sources, Set<String> applications) {
        if (!queue.isIdle()) {
            return;
        }
        if (sources.versions().needsUpdate()) {
            queue.execute(sources.versions()::update);
        }
        GroupCatalog catalog = sources.catalog();
        read.keySet().retainAll(applications);
        List<String> wanted = List.copyOf(missed);
        missed.clear();
        if (!catalog.isLoaded() || !catalog.allowsBackgroundReads()) {
            return;
        }
        sources.lineage().get().ifPresent(exporter -> queue.execute(() -> updateLineage.accept(exporter)));
        wanted.stream()
                .filter(name -> catalog.current(name).isPresent())
                .forEach(name -> queue.execute(() -> read(catalog, name)));
        // A single application, as in most sidecars, has no downstream applications, and its traffic shows its topics.
        if (applications.size() > 1) {
            applications.forEach(name -> catalog.current(name).ifPresent(version -> {
                if (!version.equals(read.put(name, version))) {
                    queue.execute(() -> read(catalog, name));
                }
            }));
        }
    }

    /** Lets the next start read the description of an application. Does not block. */
    void readSoon(String application) {
        missed.add(application);
    }

    private static void read(GroupCatalog catalog, String name) {
        try {
            if (catalog.topology(name).isEmpty()) {
                var unused = catalog.partialTopology(name);
            }
            var unusedEarlier = catalog.earlierTopics(name);
        } catch (DescriptionUnavailableException e) {
            // Some topics of this application stay unknown, so it may be missing from the list of applications that a
            // problem affects.
        }
    }
}
