package dev.topoxy.filters.deploy;

import dev.topoxy.filters.deploy.Deployment.State;
import dev.topoxy.filters.description.store.DescriptionVersion;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tracks the deployment of one changed version of an application. This object knows whether the version is waiting, has
 * failed or is deployed. It also holds the deadline, and the latest review (the comparison with the running version).
 * All instances with the same topology and topology description share one object. Thread-safe.
 *
 * <pre>
 * Waiting --fail--> Failed --waiting--> Waiting     only after a refusal; an expired version stays failed
 * Waiting, Failed --deploy--> Deployed
 * Deployed --startAttempt, waiting--> Waiting       another version has replaced this one since
 * </pre>
 */
final class NewVersion {

    /** The time limit for a further attempt, after an earlier attempt has expired. */
    private static final Duration RETRY = Duration.ofMinutes(1);

    /**
     * Identifies a version.
     *
     * @param topology the topology in the join requests, serialized
     * @param digest the digest of the description; empty if the clients send none
     */
    record Key(ByteBuffer topology, Optional<String> digest) {}

    private sealed interface Phase {}

    private record Waiting() implements Phase {}

    private record Failed(State state, String reason) implements Phase {}

    /** A member has joined the group. */
    private record Deployed() implements Phase {}

    /**
     * One attempt to deploy the version. An attempt starts when a member arrives while no other member is waiting.
     *
     * @param since when the attempt started; a retry after an expired attempt keeps the earlier time
     */
    private record Attempt(Instant since, WaitingInstance.Arrival arrival, Duration timeout, Handover handover) {}

    private final String groupId;
    private final Key key;

    private Phase phase = new Waiting();
    private Optional<Review> review = Optional.empty();
    private Attempt attempt;

    NewVersion(String groupId, Key key, WaitingInstance.Arrival first, Duration timeout) {
        this.groupId = groupId;
        this.key = key;
        this.attempt = new Attempt(first.time(), first, timeout, new Handover());
    }

    Key key() {
        return key;
    }

    /** Starts the time limit again, because a member has arrived while no other one was waiting. */
    synchronized void startAttempt(WaitingInstance.Arrival arrival, Duration limit) {
        // After an expired attempt, it only takes a moment to find out whether the running version has stopped by now.
        attempt = hasFailed(State.EXPIRED)
                ? new Attempt(attempt.since, arrival, RETRY.compareTo(limit) < 0 ? RETRY : limit, new Handover())
                : new Attempt(arrival.time(), arrival, limit, new Handover());
        if (isDeployed()) {
            phase = new Waiting();
        }
    }

    synchronized Handover handover() {
        return attempt.handover;
    }

    synchronized Instant deadline() {
        return attempt.arrival.time().plus(attempt.timeout);
    }

    synchronized boolean isExpired(long now) {
        return now - attempt.arrival.nanoTime() >= attempt.timeout.toNanos();
    }

    /** Keeps the latest review for display. */
    synchronized void reviewed(Review result) {
        review = Optional.of(result);
    }

    synchronized Optional<DescriptionVersion> description() {
        return review.flatMap(Review::description);
    }

    /** Records that an instance waits for the running version, so an earlier refusal no longer applies. */
    synchronized void waiting() {
        if (!hasFailed(State.EXPIRED)) {
            phase = new Waiting();
        }
    }

    /** Records why the members are rejected. Returns false if the version has already failed in the same way. */
    synchronized boolean fail(State state, String reason) {
        boolean isNew = !hasFailed(state);
        phase = new Failed(state, reason);
        return isNew;
    }

    private boolean hasFailed(State state) {
        return phase instanceof Failed failed && failed.state() == state;
    }

    /** Records that a member has joined the group. Returns false if another member has joined before. */
    synchronized boolean deploy() {
        boolean isFirst = !isDeployed();
        phase = new Deployed();
        return isFirst;
    }

    synchronized boolean isDeployed() {
        return phase instanceof Deployed;
    }

    /**
     * Returns the deployment for display. Empty if the deployment has succeeded, is about to succeed, or has been
     * cancelled by stopping the waiting members.
     */
    synchronized Optional<Deployment> view(List<WaitingMember> members, long now) {
        Optional<WaitingInstance> heldUp = members.stream()
                .map(WaitingMember::candidate)
                .filter(candidate -> candidate.isHeldUp(now))
                .findFirst();
        if (isDeployed() || (phase instanceof Waiting && heldUp.isEmpty())) {
            return Optional.empty();
        }
        Optional<Failed> failure = phase instanceof Failed failed ? Optional.of(failed) : Optional.empty();
        return Optional.of(new Deployment(
                groupId,
                failure.map(Failed::state).orElse(State.WAITING),
                review.filter(Review::switchesProtocol).isPresent(),
                attempt.since,
                deadline(),
                heldUp.filter(any -> failure.isEmpty()).map(WaitingInstance::waitsFor),
                attempt.handover.oldMembers(),
                attempt.handover.oldInstances(),
                members.stream().map(WaitingMember::details).toList(),
                review.map(Review::isAllowed),
                failure.map(Failed::reason),
                review.map(Review::consequences).orElse(List.of()),
                description()));
    }
}
