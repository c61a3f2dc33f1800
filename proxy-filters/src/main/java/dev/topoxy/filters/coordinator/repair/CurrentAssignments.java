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
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.protocol.Errors;

/**
 * Looks up the current task assignment of a streams group member, by describing its group at the broker's group
 * coordinator. A group can only be described as a whole, so the lookups within {@link #LINGER} form a batch and share
 * one StreamsGroupDescribe request. That request uses the connection and the ACLs of the batch's first member, and each
 * member only learns its own tasks. No result is cached. Thread-safe.
 */
final class CurrentAssignments {

    /** The time for which members that reconnect are collected, before their group is described once for all. */
    static final Duration LINGER = Duration.ofMillis(250);

    /**
     * The longest time for which a member waits for the connection of another one. The first member of a batch has no
     * limit, because the broker would not serve its next heartbeat before the description anyway.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The result of asking for an assignment. */
    sealed interface Lookup {}

    record Found(Assignment assignment) implements Lookup {}

    /** The client may not describe its group or its topics. */
    record Denied() implements Lookup {}

    /** The description has failed or is late, or the member has another epoch in it. */
    record Failed() implements Lookup {}

    /** Includes the broker, because a former coordinator may have an outdated state. */
    private record Key(String groupId, Optional<Broker> coordinator) {}

    private record Description(boolean isDenied, Map<String, Member> members) {

        static final Description MISSING = new Description(false, Map.of());

        static Description of(DescribedGroup group) {
            Errors error = Errors.forCode(group.errorCode());
            return new Description(
                    error == Errors.GROUP_AUTHORIZATION_FAILED || error == Errors.TOPIC_AUTHORIZATION_FAILED,
                    group.members().stream().collect(Collectors.toMap(Member::memberId, member -> member)));
        }

        Lookup lookUp(String memberId, int memberEpoch) {
            Member member = members.get(memberId);
            if (member != null && member.memberEpoch() == memberEpoch) {
                return new Found(member.assignment());
            }
            return isDenied ? new Denied() : new Failed();
        }
    }

    /** The batches whose request has not been sent yet. */
    private final Map<Key, CompletableFuture<Description>> openBatches = new ConcurrentHashMap<>();

    /**
     * Looks up a member's assignment in a description that is requested after this call. Completes on the caller's event
     * loop, after that has read what the client has sent meanwhile.
     */
    CompletableFuture<Lookup> find(Call call, String groupId, String memberId, int memberEpoch) {
        EventExecutor eventLoop = call.connection().eventLoop();
        Key key = new Key(groupId, call.connection().broker());
        CompletableFuture<Description> own = new CompletableFuture<>();
        CompletableFuture<Description> open = openBatches.putIfAbsent(key, own);
        if (open == null) {
            Runnable send = () -> {
                openBatches.remove(key);
                var unused = describe(call, groupId).thenAccept(own::complete);
            };
            var unused = eventLoop.schedule(send, LINGER.toMillis(), TimeUnit.MILLISECONDS);
        } else {
            Future<?> timeout = eventLoop.schedule(
                    () -> own.complete(Description.MISSING), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            var unused = open.thenAccept(description -> {
                timeout.cancel(false);
                own.complete(description);
            });
        }
        return own.thenApplyAsync(description -> description.lookUp(memberId, memberEpoch), afterNextRead(eventLoop));
    }

    /**
     * The relay does not read from a client while a request of the proxy is pending on its connection. An event loop
     * reads before it runs what one of its tasks has scheduled.
     */
    private static Executor afterNextRead(EventExecutor eventLoop) {
        return task -> eventLoop.execute(() -> {
            var unused = eventLoop.schedule(task, 0, TimeUnit.MILLISECONDS);
        });
    }

    private static CompletableFuture<Description> describe(Call call, String groupId) {
        if (call.connection().isLoggingIn()) {
            return CompletableFuture.completedFuture(Description.MISSING);
        }
        return GroupQueries.describe(call, groupId)
                .thenApply(Description::of)
                .exceptionally(failure -> Description.MISSING);
    }
}
