package dev.topoxy.filters.description.push;

import dev.topoxy.filters.group.Instance;
import dev.topoxy.filters.group.RunningVersions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Compares a group's stored topology description with what runs, again and again. The description that was stored last
 * may be that of an aborted canary, a slow write or deletion may have arrived late, or the store may have lost it.
 *
 * <p>Each proxy with a member of the group reads the description: every 15 seconds until a minute after the group has
 * changed, and every five minutes otherwise. Any proxy replaces a missing description. If the description is that of
 * another version, only the proxy of the member that joined last replaces it, so two versions that run side by side do
 * not overwrite each other.
 *
 * <p>Example: version 1 runs in A and B. The canary C joins, and stores version 2. The proxies of A and B read it, but
 * see that C has joined later. When C has left, B is the member that joined last, and its proxy asks it for version 1.
 *
 * <p>Times are in milliseconds. Not thread-safe.
 */
final class DescriptionCheck {

    private static final long SOON_MS = Duration.ofSeconds(15).toMillis();
    private static final long SETTLING_MS = Duration.ofMinutes(1).toMillis();
    private static final long RARELY_MS = Duration.ofMinutes(5).toMillis();

    /**
     * How often the proxy repeats a repair that does not last. A plugin may return nothing or something else than it
     * was given, and two proxies may both believe that their member joined last.
     */
    private static final int MAX_REPAIRS = 3;

    /** The number of failed reads in a row after which the description is assumed to be damaged. */
    private static final int MAX_FAILED_READS = 3;

    /** What a read has shown of a description that exists. */
    private sealed interface Finding {}

    private record Unreadable() implements Finding {}

    private record Found(String digest) implements Finding {}

    private final JoinOrder members = new JoinOrder();
    private long readAt;
    private long unsettledUntil = Long.MIN_VALUE;
    private boolean isDue;
    private boolean isReading;
    private boolean isReadOvertaken;
    private int failedReads;
    private int timesMissing;
    private int replacements;

    /** A description that may have to be replaced. The proxy must describe the group to find out. */
    private Optional<Finding> suspect = Optional.empty();

    DescriptionCheck(long now) {
        readAt = now;
    }

    JoinOrder members() {
        return members;
    }

    /** Records that members have joined or left. */
    void groupChanged(long now) {
        replacements = 0;
        watch(now);
    }

    /** Makes the proxy read the description often during the next minute. */
    void watch(long now) {
        unsettledUntil = now + SETTLING_MS;
    }

    /** Makes the proxy read the description at the next heartbeat. */
    void readSoon() {
        isDue = true;
    }

    /**
     * Returns whether the caller must read the description now, and then call {@link #read} or {@link #readFailed}.
     *
     * @param isPluginFailing whether other calls have failed, so that a read would show when the outage has ended
     */
    boolean tryRead(boolean isPluginFailing, long now) {
        long interval = isPluginFailing || isFailing() || readAt < unsettledUntil ? SOON_MS : RARELY_MS;
        if (isReading || !(isDue || now - readAt >= interval)) {
            return false;
        }
        isDue = false;
        isReading = true;
        isReadOvertaken = false;
        readAt = now;
        return true;
    }

    /** Records that this proxy has stored a description. A read that is under way may show the state before that. */
    void stored() {
        isReadOvertaken = true;
    }

    /** Ends the current read without a result if a description has been stored meanwhile. Returns whether it did. */
    boolean dropOvertakenRead() {
        isReading &= !isReadOvertaken;
        return isReadOvertaken;
    }

    /** Returns whether the last read has failed. */
    boolean isFailing() {
        return failedReads > 0;
    }

    /** Returns whether so many reads have failed that the description is assumed to be damaged. */
    boolean seemsDamaged() {
        return failedReads >= MAX_FAILED_READS;
    }

    /** Records the digest of the stored description, or that there is none. */
    void read(Optional<String> digest, boolean comparesVersions) {
        isReading = false;
        failedReads = 0;
        timesMissing = digest.isPresent() ? 0 : timesMissing;
        suspect = digest.filter(stored -> comparesVersions && !members.allRun(stored))
                .map(Found::new);
    }

    void readFailed(boolean mayBeDamaged) {
        isReading = false;
        failedReads++;
        suspect = mayBeDamaged && seemsDamaged() ? Optional.of(new Unreadable()) : Optional.empty();
    }

    /** Returns whether to ask for a description that is missing. */
    boolean tryRestore() {
        return timesMissing++ < MAX_REPAIRS;
    }

    /** Returns whether the proxy must describe the group, and then call {@link #described} or {@link #notDescribed}. */
    boolean hasSuspect() {
        return suspect.isPresent() && replacements < MAX_REPAIRS;
    }

    /**
     * Records the members of the group. Returns the instance whose description must replace the stored one, if any.
     *
     * @param keepsHistory whether the store would remember the description that is replaced
     */
    Optional<Instance> described(RunningVersions running, boolean keepsHistory) {
        members.described(running.byMember().keySet());
        if (keepsHistory) {
            return replaceWith(members.youngestAmong(running.byMember().keySet()));
        }
        // Without a history, the stored description is the only proof that the previous version has run. A reviewed
        // instance leaves it alone while that version may be running, so that it can start again after a rollback.
        if (suspect.orElse(null) instanceof Found found && running.includes(found.digest())) {
            return replaceWith(Optional.empty());
        }
        Set<String> unreviewed = running.unknownMembers();
        return replaceWith(
                members.youngestAmong(unreviewed.isEmpty() ? running.byMember().keySet() : unreviewed));
    }

    /**
     * Like {@link #described}, if the broker has not listed the members.
     *
     * @param isPermanent whether it never will. The proxy then assumes that the given member has joined last.
     */
    Optional<Instance> notDescribed(String memberId, boolean isPermanent) {
        members.notDescribed(memberId);
        return replaceWith(members.instanceOf(memberId).filter(any -> isPermanent));
    }

    private Optional<Instance> replaceWith(Optional<Instance> youngest) {
        Optional<Instance> source = youngest.filter(instance -> hasSuspect()
                && !instance.isDescriptionRejected()
                && !suspect.equals(instance.digest().map(Found::new)));
        suspect = Optional.empty();
        return source;
    }

    /** Records that the proxy has decided to replace the stored description. */
    void replacing() {
        replacements++;
    }
}
