package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.filters.group.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When one instance of an application last joined its group and last sent a heartbeat that the broker accepted. These
 * times show whether the application has kept running after an error. To find out whether the instance is alive now,
 * use the state of its members instead.
 *
 * @param clientId the client id of one of the instance's members
 * @param name the name under which the instance is shown in the list of members. The instance name in {@code source}
 *     only serves as a key.
 * @param joined when one of the instance's members last joined
 * @param seen the time of the instance's last heartbeat
 * @param steady the latest period of at least {@link #STEADY} in which the instance sent heartbeats and did not rejoin
 * @param resumed whether the instance was already a member when this proxy first saw it. If so, {@code joined} is the
 *     time at which the proxy first saw it.
 */
public record InstanceHeartbeats(
        Failure.Source source,
        String clientId,
        String name,
        Instant joined,
        Instant seen,
        Optional<Run> steady,
        boolean resumed) {

    /**
     * The minimum length of a steady run. Shorter runs must not be sent to other proxies, because all releases treat a
     * received run as proof that earlier errors are over.
     */
    public static final Duration STEADY = Duration.ofMinutes(1);

    /** The time from a join to a later heartbeat. */
    public record Run(Instant from, Instant to) {}

    public String instance() {
        return source.instance();
    }

    InstanceHeartbeats seenAt(Instant now, boolean joining) {
        Instant start = joining || now.isBefore(joined) ? now : joined;
        Optional<Run> run = now.isBefore(start.plus(STEADY)) ? steady : Optional.of(new Run(start, now));
        return new InstanceHeartbeats(source, clientId, name, start, now, run, resumed && !joining);
    }

    InstanceHeartbeats named(String other) {
        return new InstanceHeartbeats(source, clientId, other, joined, seen, steady, resumed);
    }

    /** Returns whether a member belongs to this instance. */
    public boolean includes(Member member) {
        ClientName own = ClientName.of(clientId);
        // The list of members cuts off long client ids.
        boolean sameName = own.process().equals(ClientName.of(member.clientId()).process())
                || clientId.startsWith(member.clientId());
        return sameName && (own.isUnique() || member.address().equals(source.address()));
    }

    boolean hasJoinedAfter(Instant time) {
        return !resumed && joined.isAfter(time);
    }

    /**
     * Returns whether a failure is a failed login or join by this instance's user. A login must also be from its host.
     */
    boolean isLikeClientOf(Failure failure) {
        Failure.Source client = failure.source();
        boolean sameHost = client.address().equals(source.address());
        return failure.operation().precedesMembership()
                && client.user().equals(source.user())
                && (failure.operation() != Operation.LOGIN || sameHost);
    }
}
