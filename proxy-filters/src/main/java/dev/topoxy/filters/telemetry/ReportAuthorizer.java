package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.memory.EvictingMap;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.core.memory.HeapSize;
import dev.topoxy.filters.broker.MemberProbes;
import dev.topoxy.filters.telemetry.PushedMetrics.Sender;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/**
 * Decides whether a client may report metrics for a group. The client must have READ on the group, and neither the
 * heartbeats of the group nor the broker may contradict its member id. Proof of membership is not always available,
 * because clients push to any broker and only the coordinator knows the members.
 *
 * <p>Member ids are not secret, so a member is bound to the first client that reports for it. That client is recognized
 * by its instance id, which is random and which Kafka does not reveal to other clients. Used on event loops.
 */
final class ReportAuthorizer {

    /** The time after which permissions are checked again, and after which a silent client loses its member. */
    private static final Duration EXPIRY = Duration.ofMinutes(10);

    /** Heap size of a key and its value, without their texts. */
    private static final int BYTES_PER_ENTRY = 64;

    private record Access(String user, String groupId) {}

    private final KnownMembers members;
    private final EvictingMap<Access, Boolean> permissions;
    private final EvictingMap<Sender, Uuid> instanceIds;

    ReportAuthorizer(KnownMembers members, HeapShare share, LongSupplier nanoTime) {
        this.members = members;
        this.permissions =
                new EvictingMap<>(share, (access, allowed) -> bytes(access.user(), access.groupId()), EXPIRY, nanoTime);
        this.instanceIds =
                new EvictingMap<>(share, (sender, id) -> bytes(sender.memberId(), sender.groupId()), EXPIRY, nanoTime);
    }

    private static long bytes(String name, String groupId) {
        return BYTES_PER_ENTRY + HeapSize.of(name) + HeapSize.of(groupId);
    }

    /** Returns whether the client may report. Fails if the broker cannot be asked. */
    CompletableFuture<Boolean> mayReport(Sender sender, Uuid instanceId, Call call) {
        return mayRead(sender.groupId(), call)
                .thenCompose(allowed -> allowed && sender.isMember()
                        ? tryBind(sender, instanceId, call)
                        : CompletableFuture.completedFuture(allowed));
    }

    private CompletableFuture<Boolean> mayRead(String groupId, Call call) {
        Access access = new Access(call.context().principal().getName(), groupId);
        Boolean known = permissions.get(access);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return MemberProbes.mayRead(call, groupId).thenApply(allowed -> {
            Boolean unused = permissions.compute(access, old -> allowed);
            return allowed;
        });
    }

    /**
     * Binds a member to a client, unless it does not exist or belongs to another client. The broker is asked only for
     * the first report, because a thread that is blocked for long leaves its group and must still be shown.
     */
    private CompletableFuture<Boolean> tryBind(Sender sender, Uuid instanceId, Call call) {
        if (!members.mayHaveMember(sender.groupId(), sender.memberId())) {
            return CompletableFuture.completedFuture(false);
        }
        Uuid bound = instanceIds.get(sender);
        if (bound != null) {
            // Only reports of the bound client extend the binding.
            return CompletableFuture.completedFuture(bound.equals(instanceId) && instanceIds.use(sender) != null);
        }
        return MemberProbes.mayBeMember(call, sender.groupId(), sender.memberId())
                .thenApply(mayExist -> mayExist
                        && instanceId.equals(instanceIds.compute(sender, first -> first == null ? instanceId : first)));
    }
}
