package dev.topoxy.monitor.round;

import dev.topoxy.filters.coordinator.version.CurrentVersion;
import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopologySummary;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.topology.TopicFlow;
import dev.topoxy.monitor.model.application.Application;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Calls the store of topology descriptions in the background, because a call may take seconds and would delay the
 * diagnosis. There are three tasks. The first stores the topology versions that were observed in the traffic. The second
 * reads the topic names of each new version, so that the diagnosis can tell which downstream applications a problem
 * affects. The third updates the lineage in the data catalog.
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
        wanted.forEach(name -> queue.execute(() -> read(catalog, name)));
        // Otherwise the topic names only serve to find downstream applications. With a single application, as in most
        // sidecars, nothing needs to be read.
        if (applications.size() > 1) {
            applications.forEach(name -> catalog.current(name).ifPresent(version -> {
                if (!version.equals(read.put(name, version))) {
                    queue.execute(() -> read(catalog, name));
                }
            }));
        }
    }

    /** Returns the topics of each subtopology, if they are in memory. If not, the next start reads them. Does not block. */
    Optional<TopicFlow> flowOf(GroupCatalog catalog, Application application) {
        Optional<TopicFlow> flow = catalog.cachedTopology(application.name())
                .map(TopologySummary::flow)
                .or(() -> application.partialTopology().map(known -> TopicFlow.of(application.name(), known)));
        if (flow.isEmpty() && catalog.current(application.name()).isPresent()) {
            missed.add(application.name());
        }
        return flow;
    }

    private static void read(GroupCatalog catalog, String name) {
        try {
            if (catalog.topology(name).isEmpty()) {
                var unused = catalog.partialTopology(name);
            }
        } catch (DescriptionUnavailableException e) {
            // Some topics of this application stay unknown, so it may be missing from the list of applications that a
            // problem affects.
        }
    }
}
