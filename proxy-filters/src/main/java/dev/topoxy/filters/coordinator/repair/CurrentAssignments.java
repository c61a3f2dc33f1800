package dev.topoxy.filters.coordinator.repair;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.Call;
import dev.topoxy.filters.group.GroupQueries;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;

/**
 * Asks coordinators for the assignments of members. A group can only be described as a whole, so the members that ask
 * within {@link #LINGER} form a batch and share one description. It is requested with the rights of the first, and each
 * member only learns its own tasks. Nothing is kept beyond the heartbeats that wait. Thread-safe.
 */
final class CurrentAssignments {

    /** The time for which members that reconnect are collected, before their group is described once for all. */
    static final Duration LINGER = Duration.ofMillis(250);

    /** The longest time for which a heartbeat waits for the description of its group. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Includes the broker, because a former coordinator may have an outdated state. */
    private record Key(String groupId, Optional<Broker> coordinator) {}

    /** The batches whose request has not been sent yet. Each completes with the members by their ids. */
    private final Map<Key, CompletableFuture<Map<String, Member>>> openBatches = new ConcurrentHashMap<>();

    /**
     * Returns a member's assignment, from a description that is requested after this call. Completes on the caller's event
     * loop. The result is empty if the description fails or is late, or if the member has another epoch in it.
     */
    CompletableFuture<Optional<Assignment>> find(Call call, String groupId, String memberId, int memberEpoch) {
        Key key = new Key(groupId, call.connection().broker());
        return openBatches
                .computeIfAbsent(key, absent -> openBatch(key, call))
                .thenApply(members -> Optional.ofNullable(members.get(memberId)))
                .thenApplyAsync(
                        member -> member.filter(found -> found.memberEpoch() == memberEpoch)
                                .map(Member::assignment),
                        call.connection().eventLoop());
    }

    private CompletableFuture<Map<String, Member>> openBatch(Key key, Call call) {
        CompletableFuture<Map<String, Member>> batch = new CompletableFuture<>();
        EventExecutor eventLoop = call.connection().eventLoop();
        Future<?> timeout =
                eventLoop.schedule(() -> batch.complete(Map.of()), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        Runnable send = () -> {
            openBatches.remove(key);
            var unused = describe(call, key.groupId()).thenAccept(members -> {
                timeout.cancel(false);
                batch.complete(members);
            });
        };
        var unused = eventLoop.schedule(send, LINGER.toMillis(), TimeUnit.MILLISECONDS);
        return batch;
    }

    /** Returns no members if the group cannot be described. */
    private static CompletableFuture<Map<String, Member>> describe(Call call, String groupId) {
        if (call.connection().isLoggingIn()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return GroupQueries.describe(call, groupId)
                .thenApply(
                        group -> group.members().stream().collect(Collectors.toMap(Member::memberId, member -> member)))
                .exceptionally(failure -> Map.of());
    }
}
