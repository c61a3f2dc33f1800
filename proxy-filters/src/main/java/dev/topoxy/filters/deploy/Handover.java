package dev.topoxy.filters.deploy;

import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.group.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The state of one handover. A handover is the phase of a deployment in which the new version of an application waits
 * for the running version to leave the group. This object holds the running version's members and a copy of the group's
 * committed offsets. It also limits the requests to the broker: the waiting members take <em>turns</em>, and only the
 * member that has the turn queries the broker.
 *
 * <p>{@link HandoverSteps} keeps this state up to date. Parameters named {@code now} are on the clock of
 * {@link RollingDeployments#nanoTime}. Thread-safe.
 */
final class Handover {

    /**
     * The least time between two turns, which limits the requests to the broker if many members are waiting. It is
     * shorter than the heartbeat interval, so a member that waits alone gets a turn at each heartbeat.
     */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(WaitingResponses.WAITING_INTERVAL_MS) * 4 / 5;

    /** The time for members of the running version to join again after an interruption. */
    private static final long REJOIN_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * How often the offsets are copied. The interval is well below the shortest possible offset retention of one
     * minute, so an offset is always copied before it can expire.
     */
    private static final long SNAPSHOT_NANOS = Duration.ofSeconds(10).toNanos();

    private static final int MAX_CLIENTS = 3;
    private static final int MAX_ERROR_CHARS = 300;

    private OptionalLong turnAt = OptionalLong.empty();
    private boolean prepared;
    private Optional<String> lastError = Optional.empty();
    private int resetsWithoutEffect;

    private List<String> oldMembers = List.of();
    private List<String> oldInstances = List.of();
    private String oldClients = "";
    private long lookedAt;
    private OptionalLong interruptedAt = OptionalLong.empty();

    private Optional<OffsetSnapshot> offsets = Optional.empty();
    private OptionalLong offsetsAt = OptionalLong.empty();

    private static boolean isWithin(long nanos, OptionalLong since, long now) {
        return since.isPresent() && now - since.getAsLong() < nanos;
    }

    /** Returns whether the caller may ask the broker now. */
    synchronized boolean takeTurn(long now) {
        if (isWithin(TURN_NANOS, turnAt, now)) {
            return false;
        }
        turnAt = OptionalLong.of(now);
        return true;
    }

    /** Lets the next member query the broker at once. Call this if the result of a turn applied only to the caller. */
    synchronized void passTurn() {
        turnAt = OptionalLong.empty();
    }

    /** Records the members of the running version. Returns whether they differ from the members recorded before. */
    synchronized boolean running(List<Member> running, long now) {
        if (running.isEmpty() && !oldMembers.isEmpty() && now - lookedAt > REJOIN_NANOS) {
            interruptedAt = OptionalLong.of(now);
        }
        List<String> before = oldMembers;
        lookedAt = now;
        oldMembers = running.stream()
                .map(Member::id)
                .limit(Deployment.MAX_OLD_MEMBERS)
                .toList();
        oldInstances = running.stream()
                .map(Member::instance)
                .distinct()
                .sorted()
                .limit(Deployment.MAX_OLD_MEMBERS)
                .toList();
        oldClients = running.stream()
                        .limit(MAX_CLIENTS)
                        .map(member -> LogText.quoted(member.clientId()) + " at " + LogText.quoted(member.address()))
                        .collect(Collectors.joining(", "))
                + (running.size() > MAX_CLIENTS ? " and " + (running.size() - MAX_CLIENTS) + " more" : "");
        if (!running.isEmpty()) {
            resetsWithoutEffect = 0;
        }
        return !oldMembers.equals(before);
    }

    /**
     * Returns whether the old members may be about to join again. That is assumed for a short time if they disappeared
     * while the new version could not query the broker either, as in an outage.
     */
    synchronized boolean isInterrupted(long now) {
        return isWithin(REJOIN_NANOS, interruptedAt, now);
    }

    synchronized List<String> oldMembers() {
        return oldMembers;
    }

    synchronized List<String> oldInstances() {
        return oldInstances;
    }

    /** Returns some clients of the running version, for messages. Empty if they are unknown. */
    synchronized String oldClients() {
        return oldClients;
    }

    /** Records that the offsets are copied, and that the broker accepts the request that will reset the empty group. */
    synchronized void prepared() {
        prepared = true;
    }

    synchronized boolean isPrepared() {
        return prepared;
    }

    /**
     * Records that a reset has left the topology of the empty group in place. Returns the number of such resets in a
     * row.
     */
    synchronized int resetWithoutEffect() {
        return ++resetsWithoutEffect;
    }

    /** Records the error of the turn that has just ended. An empty value means that the turn did not fail. */
    synchronized void turnEnded(Optional<String> error) {
        lastError = error.map(text -> text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS)));
    }

    synchronized Optional<String> lastError() {
        return lastError;
    }

    synchronized boolean needsOffsets(long now) {
        return !isWithin(SNAPSHOT_NANOS, offsetsAt, now);
    }

    /** Keeps offsets that were read while the group had members, so that none of them had expired. */
    synchronized void keep(OffsetSnapshot snapshot, long now) {
        offsets = Optional.of(snapshot);
        offsetsAt = OptionalLong.of(now);
    }

    synchronized Optional<OffsetSnapshot> offsets() {
        return offsets;
    }

    /** Records that the group has members and all its offsets again. */
    synchronized void offsetsRestored() {
        offsets = Optional.empty();
    }
}
