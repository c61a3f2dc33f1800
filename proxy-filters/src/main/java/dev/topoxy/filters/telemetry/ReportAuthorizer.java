package dev.topoxy.filters.telemetry;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.memory.EvictingMap;
import dev.topoxy.core.memory.HeapShare;
import dev.topoxy.core.memory.HeapSize;
import dev.topoxy.filters.broker.GroupQueries;
import dev.topoxy.filters.telemetry.PushedMetrics.Sender;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;

/**
 * Decides whether a client may report metrics for a group. The client must have READ on the group, and be one of the
 * {@link VerifiedClients} when it first reports.
 *
 * <p>From then on, it is recognized by its instance id, which is random and which Kafka does not reveal to other
 * clients. So a thread that is blocked and a process whose threads have died can continue to report without heartbeats,
 * and no other client can report for the same member. Used on event loops.
 */
final class ReportAuthorizer {

    /** The time after which permissions are checked again, and after which a silent client loses its member. */
    private static final Duration EXPIRY = Duration.ofMinutes(10);

    /** Heap size of a key and its value, without their texts. */
    private static final int BYTES_PER_ENTRY = 64;

    private record Access(String user, String groupId) {}

    /** A restarted process has the same client id but a new instance id, so processes are not bound like members. */
    private record ProcessKey(String groupId, Uuid instanceId) {}

    private final VerifiedClients clients;
    private final KnownMembers members;
    private final EvictingMap<Access, Boolean> permissions;
    private final EvictingMap<Sender, Uuid> instanceIds;
    private final EvictingMap<ProcessKey, Boolean> processes;

    ReportAuthorizer(VerifiedClients clients, KnownMembers members, HeapShare share, LongSupplier nanoTime) {
        this.clients = clients;
        this.members = members;
        this.permissions =
                new EvictingMap<>(share, (access, allowed) -> bytes(access.user(), access.groupId()), EXPIRY, nanoTime);
        this.instanceIds =
                new EvictingMap<>(share, (sender, id) -> bytes(sender.memberId(), sender.groupId()), EXPIRY, nanoTime);
        this.processes = new EvictingMap<>(
                share, (process, value) -> BYTES_PER_ENTRY + HeapSize.of(process.groupId()), EXPIRY, nanoTime);
    }

    private static long bytes(String name, String groupId) {
        return BYTES_PER_ENTRY + HeapSize.of(name) + HeapSize.of(groupId);
    }

    /** Returns whether the client may report. Fails if the broker cannot be asked. */
    CompletableFuture<Boolean> mayReport(Sender sender, Uuid instanceId, Call call) {
        boolean isVerified =
                sender.isMember() ? tryBindMember(sender, instanceId, call) : tryAddProcess(sender, instanceId, call);
        return isVerified ? mayRead(sender.groupId(), call) : CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<Boolean> mayRead(String groupId, Call call) {
        Access access = new Access(call.context().principal().getName(), groupId);
        Boolean known = permissions.get(access);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return GroupQueries.hasReadAccess(call, groupId).thenApply(allowed -> {
            Boolean unused = permissions.compute(access, old -> allowed);
            return allowed;
        });
    }

    private boolean tryBindMember(Sender sender, Uuid instanceId, Call call) {
        if (!members.mayHaveMember(sender.groupId(), sender.memberId())) {
            return false;
        }
        Uuid bound = instanceIds.get(sender);
        if (bound != null) {
            // Only reports of the bound client extend the binding.
            return bound.equals(instanceId) && instanceIds.use(sender) != null;
        }
        return clients.contains(sender, call.context())
                && instanceId.equals(instanceIds.compute(sender, first -> first == null ? instanceId : first));
    }

    private boolean tryAddProcess(Sender sender, Uuid instanceId, Call call) {
        ProcessKey process = new ProcessKey(sender.groupId(), instanceId);
        if (processes.get(process) == null && !clients.contains(sender, call.context())) {
            return false;
        }
        Boolean unused = processes.compute(process, known -> true);
        return true;
    }
}
