package dev.topoxy.core.session;

import dev.topoxy.core.event.PauseReason;
import dev.topoxy.core.event.RelayListener;
import dev.topoxy.core.event.Side;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import java.util.EnumSet;
import java.util.Set;

/**
 * Controls reading from a channel. Reading is paused while at least one {@link PauseReason} applies. Runs on the
 * channel's event loop.
 */
final class FlowControl {

    private final Channel channel;
    private final Side side;
    private final RelayListener listener;
    private final Set<PauseReason> reasons = EnumSet.noneOf(PauseReason.class);

    /**
     * Whether {@code reasons} is not empty. This is checked for every read, and a field is cheaper to check than the
     * set.
     */
    private boolean paused;

    private int resumeCount;
    private boolean released;

    FlowControl(Channel channel, Side side, RelayListener listener) {
        this.channel = channel;
        this.side = side;
        this.listener = listener;
    }

    /** Starts reading. */
    void open() {
        setReading(true);
    }

    void set(PauseReason reason, boolean present) {
        if (released || !(present || paused)) {
            return;
        }
        boolean changed = present ? reasons.add(reason) : reasons.remove(reason);
        if (changed) {
            if (present) {
                listener.readingPaused(side, reason);
            } else {
                listener.readingResumed(side, reason);
            }
            paused = !reasons.isEmpty();
            setReading(!paused);
        }
    }

    /** Clears all pause reasons without resuming, and ignores later reasons. Called when the channel is closing. */
    void release() {
        released = true;
        reasons.forEach(reason -> listener.readingResumed(side, reason));
        reasons.clear();
        paused = false;
    }

    boolean isOpen() {
        return !paused;
    }

    /** Returns whether reading is paused, and the given reason is the only reason. */
    boolean isPausedOnlyFor(PauseReason reason) {
        return reasons.size() == 1 && reasons.contains(reason);
    }

    /** Returns how often reading was started or resumed. */
    int resumeCount() {
        return resumeCount;
    }

    private void setReading(boolean reading) {
        if (reading) {
            resumeCount++;
        }
        // Reading after the end of the input would close the whole channel and lose data that is still to be written.
        boolean ended = channel instanceof DuplexChannel duplex && duplex.isInputShutdown();
        if (!(reading && ended)) {
            channel.config().setAutoRead(reading);
        }
    }
}
