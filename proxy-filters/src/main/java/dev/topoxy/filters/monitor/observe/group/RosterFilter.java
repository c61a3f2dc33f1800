package dev.topoxy.filters.monitor.observe.group;

import dev.topoxy.core.filter.BrokerApis;
import dev.topoxy.core.filter.Call;
import dev.topoxy.core.filter.Filter;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.wire.ApiVersionRange;
import dev.topoxy.filters.support.FeatureLoggers;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks the broker for a whole group on the connection of one of its members: after the group has changed, because members
 * may use other proxies, and if something about a member is unknown. It is a filter because it needs the connection, but
 * it only takes the one heartbeat that follows, and never changes or fails it.
 *
 * @param <Q> the request class of the heartbeat
 * @param <R> its response class
 */
public abstract class RosterFilter<Q extends ApiMessage, R extends ApiMessage> implements Filter<Q, R> {
    private static final Logger log = FeatureLoggers.of(RosterFilter.class);

    /** The shortest time between two descriptions on one connection. */
    private static final Duration PAUSE = Duration.ofSeconds(10);

    /** Longer ids are not kept for each connection. */
    private static final int MAX_GROUP_ID_CHARS = 500;

    private final ApiKeys api;
    private final GroupRegistry groups;
    private @Nullable String groupId;
    private long notBefore;

    protected RosterFilter(ApiKeys api, GroupRegistry groups) {
        this.api = api;
        this.groups = groups;
        this.notBefore = groups.nanoTime();
    }

    /** Sets the group of which the coordinator has accepted a member on this connection. */
    public final void acceptedIn(String group) {
        groupId = group.length() <= MAX_GROUP_ID_CHARS ? group : null;
    }

    /** Keeps this connection from asking for some time. */
    public final void postpone(Duration time) {
        notBefore = groups.nanoTime() + time.toNanos();
    }

    /** Asks the broker, and records its answer. */
    protected abstract CompletableFuture<?> describe(Call call, String group, int epoch);

    /** Gets the heartbeats that pass this filter, which field observers miss. */
    protected void exchanged(Q request, R response) {}

    @Override
    public final ApiKeys apiKey() {
        return api;
    }

    @Override
    public final boolean isInterested() {
        return groupId != null && groups.nanoTime() - notBefore >= 0 && groups.isDescriptionDue(groupId);
    }

    @Override
    public final Optional<ApiVersionRange> offer(BrokerApis broker) {
        return broker.range(apiKey());
    }

    @Override
    public final CompletableFuture<R> handle(Q request, Call call) {
        String group = groupId;
        return call.<R>proceed(request)
                .thenCompose(response -> CompletableFuture.completedFuture(response)
                        .thenAccept(any -> exchanged(request, response))
                        .thenCompose(any ->
                                group == null ? CompletableFuture.completedFuture(null) : describeIfDue(call, group))
                        .handle((described, failure) -> {
                            if (failure != null) {
                                log.debug("Cannot describe group {}", LogText.quoted(String.valueOf(group)), failure);
                            }
                            return response;
                        }));
    }

    private CompletableFuture<Void> describeIfDue(Call call, String group) {
        OptionalInt epoch = groups.startCounting(group);
        if (epoch.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        postpone(PAUSE);
        return describe(call, group, epoch.getAsInt()).thenRun(() -> {});
    }
}
