package dev.topoxy.filters.deploy;

import dev.topoxy.filters.description.plugin.PluginAdapter;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.PushNeed;
import dev.topoxy.filters.description.plugin.TestAdapters;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.TopologyVersion;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** A memory store that can fail, and can pass for a plugin. */
final class SteeredStore implements PluginAdapter {

    private final PluginAdapter memory = TestAdapters.memoryStore();

    volatile PluginKind kind = PluginKind.BUILT_IN;

    /** Whether the earlier versions of a group cannot be read. */
    volatile boolean failsDocuments;

    /** The result of all reads, if it is not that of the store. */
    volatile Optional<CompletableFuture<Optional<StreamsGroupTopologyDescription>>> read = Optional.empty();

    void failReads() {
        read = Optional.of(CompletableFuture.failedFuture(new IOException("down")));
    }

    void recover() {
        read = Optional.empty();
    }

    @Override
    public PluginKind kind() {
        return kind;
    }

    @Override
    public void groupSeen(String groupId) {}

    @Override
    public CompletableFuture<PushNeed> pushNeed(AuthorizableRequestContext context, TopologyVersion topology) {
        return memory.pushNeed(context, topology);
    }

    @Override
    public CompletableFuture<Void> set(
            AuthorizableRequestContext context,
            TopologyVersion topology,
            StreamsGroupTopologyDescription description,
            boolean isRefresh) {
        return memory.set(context, topology, description, isRefresh);
    }

    @Override
    public CompletableFuture<Optional<StreamsGroupTopologyDescription>> get(
            AuthorizableRequestContext context, TopologyVersion topology) {

        return read.orElseGet(() -> memory.get(context, topology));
    }

    @Override
    public CompletableFuture<Void> delete(AuthorizableRequestContext context, String groupId) {
        return memory.delete(context, groupId);
    }

    @Override
    public CompletableFuture<Void> retire(AuthorizableRequestContext context, String groupId) {
        return memory.retire(context, groupId);
    }

    @Override
    public Optional<TopologyHistory> history() {
        return kind == PluginKind.BUILT_IN ? memory.history().map(this::steered) : Optional.empty();
    }

    private TopologyHistory steered(TopologyHistory history) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (failsDocuments && method.getName().equals("document")) {
                throw new IllegalStateException("down");
            }
            try {
                return method.invoke(history, arguments);
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        };
        return (TopologyHistory)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {TopologyHistory.class}, handler);
    }

    @Override
    public boolean remembers(String groupId) {
        return kind != PluginKind.BUILT_IN || memory.remembers(groupId);
    }

    @Override
    public void close() {
        memory.close();
    }
}
