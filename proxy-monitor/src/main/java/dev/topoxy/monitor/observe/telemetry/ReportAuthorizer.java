package dev.topoxy.monitor.observe.telemetry;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.telemetry.PushedMetrics.Sender;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Decides whether a client may send metrics (KIP-714) in the name of a group. The client must have READ on the group.
 * When it first reports, the client must also be one of the {@link VerifiedClients}, whose heartbeats the group
 * coordinator has recently accepted.
 *
 * <p>After its first report, the client is recognized by its client instance id. That id is random, and Kafka does not
 * reveal it to other clients. So no other client can report for the same member. The client can also keep reporting
 * without heartbeats, for example if its thread is blocked, or if all threads of its process have died.
 *
 * <p>This check has two limits. First, it cannot be stricter than the group coordinator, which accepts any classic
 * heartbeat while it is loading. Second, if the brokers collect metrics themselves, READ is not checked separately, but
 * inferred from the accepted heartbeats of the same user. With Amazon's IAM, the user is an access key. So a member
 * that joins while its key is being renewed cannot report until all its connections use the new key.
 */
final class ReportAuthorizer {

    /**
     * The time after which permissions are checked again. If a client sends no metrics for this long, another client
     * may report for its member id.
     */
    private static final Duration EXPIRY = Duration.ofMinutes(10);

    /**
     * The key for cached permissions. It has no user name, because some logins do not reveal that name to the proxy.
     */
    private record Reporter(String groupId, Uuid instanceId) {}

    /** Finds out whether the client has READ on a group. */
    interface ReadCheck {
        CompletableFuture<Boolean> mayRead(String groupId);
    }

    private final VerifiedClients clients;
    private final BiPredicate<String, String> mayHaveMember;
    private final BoundedMap<Reporter, Boolean> permissions;
    private final BoundedMap<Sender, Uuid> instanceIds;

    /**
     * The group of each admin client, by client instance id. Unlike a member, a process is not tied to one instance id,
     * because a restarted process has the same client id but a new instance id.
     */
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

    /**
     * Returns the sender that the metrics name. If they name none, looks up the application of the client, because the
     * admin clients of Kafka Streams 4.0 and 4.1 do not name their application.
     */
    Sender identify(Sender named, Uuid instanceId, AuthorizableRequestContext client) {
        if (!named.equals(Sender.OTHER)) {
            return named;
        }
        return processes.find(instanceId).or(() -> clients.processOf(client)).orElse(named);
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

    /**
     * Remembers the client for its later reports. Returns false if another client has just claimed the same member id.
     */
    private boolean tryBind(Sender sender, Reporter reporter) {
        if (!sender.isMember()) {
            processes.put(reporter.instanceId(), sender);
            return true;
        }
        Uuid instanceId = reporter.instanceId();
        return instanceId.equals(instanceIds.compute(sender, first -> first == null ? instanceId : first));
    }
}
