package dev.topoxy.filters.description.plugin;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.lineage.LineageExporter;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.topology.TopologyVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/** Adds the handling of deletions and the export to a scripted service, whose calls stay on the thread of the test. */
public final class ScriptedBackend extends AbstractDescriptionService {

    private final ScriptedService script;

    private ScriptedBackend(ScriptedService script, Parts parts) {
        super(parts);
        this.script = script;
    }

    public static TopologyDescriptionService of(
            ScriptedService script, Optional<LineageExporter> lineage, HeapShare groups, LongSupplier nanoTime) {
        var loaded = new LoadedPlugin("scripted", script, ScriptedBackend.class.getClassLoader(), () -> {});
        var calls = new PluginCalls("c", loaded, Duration.ofSeconds(30), 1, 1, PluginListener.NONE, System::nanoTime);
        return new ScriptedBackend(script, new Parts(calls, lineage, groups, nanoTime));
    }

    @Override
    public void groupSeen(String groupId) {
        script.groupSeen(groupId);
    }

    @Override
    PushNeed need(AuthorizableRequestContext context, TopologyVersion topology) {
        return script.pushNeed(context, topology);
    }

    @Override
    public boolean decidesPushes() {
        return script.decidesPushes();
    }

    @Override
    CompletableFuture<Void> store(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean refresh) {
        return script.setTopology(context, topology, description);
    }

    @Override
    CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
            AuthorizableRequestContext context, TopologyVersion topology) {
        return script.getTopology(context, topology).thenApply(stored -> stored.orElse(null));
    }

    @Override
    CompletableFuture<Void> remove(AuthorizableRequestContext context, String groupId) {
        return script.deleteTopology(context, groupId);
    }

    @Override
    public boolean refreshes(RefreshMode mode) {
        return script.refreshes(mode);
    }

    @Override
    public boolean remembers(String groupId) {
        return script.remembers(groupId);
    }

    @Override
    public Optional<TopologyHistory> history() {
        return script.history();
    }
}
