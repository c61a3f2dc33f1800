package dev.topoxy.filters.description.plugin;

import dev.topoxy.plugin.StreamsGroupTopologyDescriptionPlugin;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/** A plugin with the interface of the proxy whose behaviour a test defines with functions. */
public final class ScriptedPlugin implements StreamsGroupTopologyDescriptionPlugin {

    volatile Callable<Boolean> required = () -> false;
    volatile Callable<@Nullable CompletableFuture<Void>> set = () -> CompletableFuture.completedFuture(null);
    volatile Callable<@Nullable CompletableFuture<StreamsGroupTopologyDescription>> get =
            () -> CompletableFuture.completedFuture(null);
    volatile Callable<@Nullable CompletableFuture<Void>> delete = () -> CompletableFuture.completedFuture(null);
    volatile Callable<Boolean> close = () -> true;

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public boolean requiresTopologyPush(AuthorizableRequestContext context, String groupId, Uuid id) {
        return call(required);
    }

    @Override
    public CompletableFuture<Void> setTopology(
            AuthorizableRequestContext context, String groupId, Uuid id, StreamsGroupTopologyDescription description) {
        return call(set);
    }

    @Override
    public CompletableFuture<Void> deleteTopology(AuthorizableRequestContext context, String groupId) {
        return call(delete);
    }

    @Override
    public CompletableFuture<@Nullable StreamsGroupTopologyDescription> getTopology(
            AuthorizableRequestContext context, String groupId, Uuid id) {
        return call(get);
    }

    @Override
    public void close() {
        call(close);
    }

    /** Calls a function and rethrows checked exceptions, because plugins in other JVM languages may throw them. */
    @SuppressWarnings("NullAway") // a function may return null although the interface forbids it
    static <T extends @Nullable Object> T call(Callable<T> script) {
        try {
            return script.call();
        } catch (Exception e) {
            throw ScriptedPlugin.<RuntimeException>rethrow(e);
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> E rethrow(Throwable e) throws E {
        throw (E) e;
    }
}
