package dev.topoxy.monitor.share.transport;

import java.time.Duration;
import java.util.Optional;

/**
 * Carries the messages in which the proxies of a cluster tell each other what they observe about each group. Messages
 * may get lost. Only one thread at a time may send.
 */
public interface FleetTransport extends AutoCloseable {

    /** Opens the transport to the other proxies. */
    interface Connector {

        /**
         * Connects in the background, and tries again if that fails.
         *
         * @param forSidecars whether some proxies only read the messages of their own groups
         * @param interval time between two messages of a proxy about a group
         * @return the transport, or empty if the settings disable it
         */
        Optional<FleetTransport> open(boolean forSidecars, Duration interval, Receiver receiver);
    }

    /** Receives messages. One thread calls all methods, which must not throw exceptions. */
    public interface Receiver {

        /** Handles a message about a group. It may contain anything. */
        void receive(String groupId, byte[] message);

        /**
         * Notes that an index record has pointed to one of this proxy's own messages, which is therefore not fetched.
         */
        default void skippedOwn() {}

        /** Returns the groups to read from now on. Called about once per second. */
        default GroupSubscription subscription() {
            return GroupSubscription.ALL;
        }

        /**
         * Confirms that new messages about these groups are being received. Called when the subscription changes, and
         * every five seconds while the reader keeps up.
         */
        default void receiving(GroupSubscription subscription) {}

        /**
         * Notes that no proxy can send messages, until {@link #receiving} is called again.
         *
         * @param reason sentences for the user
         */
        default void cutOff(String reason) {}
    }

    /**
     * Sends a message. Sidecars may only find it after {@link #flush}. Logs failures. May block.
     *
     * @param groupId empty for a message that sidecars do not need
     * @return false if nothing can be sent at the moment
     */
    boolean send(String groupId, byte[] message);

    /** Completes a round of messages. May block. */
    void flush() throws InterruptedException;

    @Override
    void close();
}
