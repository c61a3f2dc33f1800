package dev.topoxy.filters.description.push;

import dev.topoxy.filters.description.plugin.PushNeed;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What one proxy knows of a group's stored topology description, and when it reads that again. No answer is final:
 * another proxy may replace the description, a slow deletion may arrive late, or the store may lose it.
 *
 * <p>After a write, a plugin is read back until it returns that description, for up to half a minute. Another answer
 * may be stale, or the plugin may mask names or only forward descriptions. So an answer only stands for the write as
 * long as it never changes. The proxy then does not write the description again.
 *
 * <p>Example: version 1 replaces version 2 in a plugin that shows writes after 3 seconds. The reads at 0, 0.25, 0.5, 1
 * and 2 seconds return version 2, and the one at 4 seconds returns version 1. The intervals double, and that misses no
 * write: another proxy only stores version 2 again after it has read version 1, so version 1 is visible from 3 to at
 * least 6 seconds.
 *
 * <p>Times are in milliseconds. Not thread-safe.
 *
 * <p>Each proxy that serves a member of the group reads the stored description every five minutes, and every 15 seconds
 * in the minute after the group changes.
 */
final class StoredDescription {

    private static final long OFTEN_MS = Duration.ofSeconds(15).toMillis();
    private static final long RARELY_MS = Duration.ofMinutes(5).toMillis();

    /** How long the description is read often after the group has changed. */
    private static final long AFTER_CHANGE_MS = Duration.ofMinutes(1).toMillis();

    private static final long FIRST_READ_BACK_MS = 250;

    /** The time after which a plugin is expected to show a write. */
    private static final long READ_BACK_MS = Duration.ofSeconds(32).toMillis();

    /** The number of failed reads in a row after which a plugin's description is assumed to be damaged. */
    private static final int MAX_FAILED_READS = 3;

    enum Status {
        UNKNOWN,
        /** The topology has just started. That means MISSING, unless a plugin decides for itself what it lacks. */
        NEW_TOPOLOGY,
        MISSING,
        UNREADABLE,
        PRESENT
    }

    /** The result of a read. Only a description that is present has a digest. */
    record Content(Status status, Optional<String> digest) {

        static Content of(Status status) {
            return new Content(status, Optional.empty());
        }

        static Content of(Optional<String> digest) {
            return new Content(digest.isPresent() ? Status.PRESENT : Status.MISSING, digest);
        }
    }

    /** A read that is under way, or all the reads that follow a write. Reads are compared by identity. */
    static final class Read {

        private final long startedAt;
        private boolean isAnswered;

        private Read(long startedAt) {
            this.startedAt = startedAt;
        }
    }

    private Content content;

    /** The last write of this proxy, until the plugin has returned it exactly. */
    private @Nullable Content unconfirmed;

    /** The only answer that the plugin has given since the unconfirmed write. */
    private @Nullable Content standIn;

    /** The last write that the plugin has returned exactly. It may still mask names that only other versions have. */
    private @Nullable Content confirmed;

    private @Nullable Read reading;
    private long readAt;
    private int failedReads;

    StoredDescription(Status status, long now) {
        content = Content.of(status);
        readAt = now;
    }

    Status status() {
        return content.status;
    }

    Optional<String> digest() {
        return content.digest;
    }

    boolean hasLastReadFailed() {
        return failedReads > 0;
    }

    /** Returns false if the plugin may alter descriptions, so that no member would have a digest that it returns. */
    boolean isComparable() {
        return unconfirmed == null;
    }

    /** Records the answer of the store or plugin at a heartbeat. A built-in store says whether it has a description. */
    void onHeartbeat(PushNeed need, PushPolicy policy) {
        if (status() == Status.NEW_TOPOLOGY) {
            content = Content.of(policy.pluginDecides() ? Status.UNKNOWN : Status.MISSING);
        }
        if (policy.pluginDecides()) {
            return;
        }
        if (need == PushNeed.NEEDED) {
            content = Content.of(Status.MISSING);
        } else if (need == PushNeed.NOT_NEEDED && status() != Status.PRESENT) {
            content = Content.of(Status.PRESENT);
        } else if (status() == Status.UNKNOWN && reading == null && !hasLastReadFailed()) {
            readSoon();
        }
    }

    /** Makes the next heartbeat read the description. Until then, the proxy does not rely on having seen one. */
    void readSoon() {
        readAt -= RARELY_MS;
        if (status() == Status.PRESENT) {
            content = Content.of(Status.UNKNOWN);
        }
    }

    /**
     * Starts a read if one is due.
     *
     * @param isPluginFailing whether other calls have failed, so that a read would show when the outage has ended
     */
    Optional<Read> tryRead(boolean isPluginFailing, long groupChangedAt, long now) {
        boolean isUrgent = isPluginFailing || hasLastReadFailed() || readAt < groupChangedAt + AFTER_CHANGE_MS;
        if (reading != null || now - readAt < (isUrgent ? OFTEN_MS : RARELY_MS)) {
            return Optional.empty();
        }
        readAt = now;
        reading = new Read(now);
        return Optional.of(reading);
    }

    /** Records a write of this proxy, which overtakes a read that is under way. Starts to read a plugin back. */
    Optional<Read> onWritten(String digest, PushPolicy policy, long now) {
        content = Content.of(Optional.of(digest));
        boolean isReadBack = policy.isPlugin() && policy.isRead();
        unconfirmed = isReadBack ? content : null;
        standIn = null;
        reading = isReadBack ? new Read(now) : null;
        return Optional.ofNullable(reading);
    }

    /**
     * Records the result of a read that follows a write. It may be stale, so it does not change what counts as stored.
     * Returns the time until the caller must read again, if it must.
     */
    OptionalLong onReadBack(Read read, Content result, long now) {
        if (read != reading) {
            return OptionalLong.empty();
        }
        countFailure(result);
        if (!read.isAnswered && !isOfAnotherWrite(result)) {
            standIn = result;
        }
        read.isAnswered = true;
        // A missing description is requested without a limit, so doubt after each failed read could repeat forever.
        if (!hasLastReadFailed() || !Content.of(Status.MISSING).equals(standIn)) {
            compareWithWrite(result);
        }
        long elapsed = now - read.startedAt;
        if (unconfirmed == null || hasLastReadFailed() || elapsed >= READ_BACK_MS) {
            reading = null;
            return OptionalLong.empty();
        }
        return OptionalLong.of(Math.min(Math.max(FIRST_READ_BACK_MS, elapsed), READ_BACK_MS - elapsed));
    }

    /** Records the result of a read. Returns false if that says nothing about what is stored now. */
    boolean onRead(Read read, Content result, PushPolicy policy) {
        if (read != reading) {
            return false;
        }
        reading = null;
        countFailure(result);
        boolean seemsDamaged = policy.isPlugin() && failedReads >= MAX_FAILED_READS && status() != Status.MISSING;
        if (hasLastReadFailed() && !seemsDamaged) {
            return false;
        }
        compareWithWrite(result);
        content = unconfirmed != null && result.equals(standIn) ? unconfirmed : result;
        return true;
    }

    /** Returns whether masking cannot explain an answer, because the plugin returns it or the last write unchanged. */
    private boolean isOfAnotherWrite(Content result) {
        return confirmed != null
                && result.digest.isPresent()
                && (confirmed.equals(result) || confirmed.equals(unconfirmed));
    }

    private void countFailure(Content result) {
        failedReads = result.status == Status.UNREADABLE ? failedReads + 1 : 0;
    }

    private void compareWithWrite(Content result) {
        if (result.equals(unconfirmed)) {
            unconfirmed = null;
            confirmed = result;
        } else if (!result.equals(standIn)) {
            standIn = null;
        }
    }
}
