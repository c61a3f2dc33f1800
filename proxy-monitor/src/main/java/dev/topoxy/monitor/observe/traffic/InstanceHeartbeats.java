package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.filters.group.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When one instance of an application last joined its group and last sent a heartbeat that the broker accepted. These
 * times show whether the application has kept running after an error. They do not say whether the instance is alive
 * now; the state of its members does.
 *
 * @param clientId the client id of one of its members
 * @param name its name in the list of members. That of its source only identifies it.
 * @param joined when one of its members last joined
 * @param seen its last heartbeat
 * @param steady its latest run of at least {@link #STEADY} without a join
 * @param resumed whether it was a member already when this proxy first saw it, which is then the time in {@code joined}
 */
public record InstanceHeartbeats(
        Failure.Source source,
        String clientId,
        String name,
        Instant joined,
        Instant seen,
        Optional<Run> steady,
        boolean resumed) {

    /** The shortest run that is kept. All releases take a run that another proxy sends for the end of earlier errors. */
    public static final Duration STEADY = Duration.ofMinutes(1);

    /** The time from a join to a later heartbeat. */
    public record Run(Instant from, Instant to) {}

    public String instance() {
        return source.instance();
    }

    InstanceHeartbeats seenAt(Instant now, boolean joining) {
        Instant start = joining || now.isBefore(joined) ? now : joined;
        boolean isSteady = !now.isBefore(start.plus(STEADY));
        return new InstanceHeartbeats(
                source,
                clientId,
                name,
                start,
                now,
                isSteady ? Optional.of(new Run(start, now)) : steady,
                resumed && !joining);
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

    /** Returns whether a failure to log in or to join is that of a client like this instance. */
    boolean isLikeClientOf(Failure failure) {
        Failure.Source client = failure.source();
        boolean sameHost = client.address().equals(source.address());
        return failure.operation().precedesMembership()
                && client.user().equals(source.user())
                && (failure.operation() != Operation.LOGIN || sameHost);
    }
}
