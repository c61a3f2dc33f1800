package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.telemetry.PushedMetrics.Sender;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Decides whether a client may push metrics (KIP-714) in the name of a group. The client must have READ on the group,
 * and be one of the {@link VerifiedClients} when it first reports.
 *
 * <p>From then on, it is recognized by its instance id, which is random and which Kafka does not reveal to other
 * clients. So a thread that is blocked and a process whose threads have died can continue to report without heartbeats,
 * and no other client can report for the same member.
 *
 * <p>This check cannot be stricter than the broker's group coordinator, which accepts any classic heartbeat while it is
 * loading. If the brokers collect metrics themselves, the heartbeats of the same user prove READ. With Amazon's IAM,
 * the user is an access key, so a member that joins while its key is renewed cannot report until all its connections
 * use the new one.
 */
final class ReportAuthorizer {

    /** The time after which permissions are checked again, and after which a silent client loses its member. */
    private static final Duration EXPIRY = Duration.ofMinutes(10);

    /** The user cannot be the key for permissions, because some logins do not reveal its name. */
    private record Reporter(String groupId, Uuid instanceId) {}

    /** Finds out whether the client has READ on a group. */
    interface ReadCheck {
        CompletableFuture<Boolean> mayRead(String groupId);
    }

    private final VerifiedClients clients;
    private final BiPredicate<String, String> mayHaveMember;
    private final BoundedMap<Reporter, Boolean> permissions;
    private final BoundedMap<Sender, Uuid> instanceIds;

    /** A restarted process has the same client id but a new instance id, so processes are not bound like members. */
    private final BoundedMap<Uuid, Sender> processes;

    ReportAuthorizer(
            VerifiedClients clients,
            BiPredicate<String, String> mayHaveMember,
            HeapShare share,
            LongSupplier nanoTime) {
        this.clients = clients;
        this.mayHaveMember = mayHaveMember;
        this.permissions = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.instanceIds = new BoundedMap<>(share, EXPIRY, nanoTime);
        this.processes = new BoundedMap<>(share, EXPIRY, nanoTime);
    }

    /** Returns the sender of a push. The admin clients of Kafka Streams 4.0 and 4.1 do not name their application. */
    Sender identify(Sender named, Uuid instanceId, AuthorizableRequestContext client) {
        if (!named.equals(Sender.OTHER)) {
            return named;
        }
        return Optional.ofNullable(processes.get(instanceId))
                .or(() -> clients.processOf(client))
                .orElse(named);
    }

    /** Returns whether the client may report. Fails if the broker cannot be asked. */
    CompletableFuture<Boolean> mayReport(
            Sender sender, Uuid instanceId, AuthorizableRequestContext client, ReadCheck check) {
        Reporter reporter = new Reporter(sender.groupId(), instanceId);
        if (!isVerified(sender, reporter, client)) {
            return CompletableFuture.completedFuture(false);
        }
        return mayRead(reporter, check).thenApply(allowed -> allowed && tryBind(sender, reporter));
    }

    private boolean isVerified(Sender sender, Reporter reporter, AuthorizableRequestContext client) {
        if (!sender.isMember()) {
            return sender.equals(processes.get(reporter.instanceId())) || clients.contains(sender, client);
        }
        if (!mayHaveMember.test(sender.groupId(), sender.memberId())) {
            return false;
        }
        Uuid bound = instanceIds.get(sender);
        return bound == null ? clients.contains(sender, client) : bound.equals(reporter.instanceId());
    }

    private CompletableFuture<Boolean> mayRead(Reporter reporter, ReadCheck check) {
        Boolean known = permissions.get(reporter);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return check.mayRead(reporter.groupId()).thenApply(allowed -> {
            permissions.put(reporter, allowed);
            return allowed;
        });
    }

    /** Remembers the client for its later reports. Returns false if another client has just taken the member. */
    private boolean tryBind(Sender sender, Reporter reporter) {
        if (!sender.isMember()) {
            processes.put(reporter.instanceId(), sender);
            return true;
        }
        Uuid instanceId = reporter.instanceId();
        return instanceId.equals(instanceIds.compute(sender, first -> first == null ? instanceId : first));
    }
}
