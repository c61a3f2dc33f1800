package dev.topoxy.monitor.observe.activity;

import dev.topoxy.core.address.Broker;
import dev.topoxy.monitor.observe.activity.ConnectionMeter.Reading;
import dev.topoxy.monitor.observe.broker.BrokerTracker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Detects brokers that have stopped responding although their connections stay open, for example because a broker is
 * frozen or its packets are lost. Failed connection attempts would show this too late, because clients may wait for
 * minutes before they reconnect.
 *
 * <p>Every few seconds, {@code ActivityTracker} passes in a sample with the response times of the measured connections.
 * A broker is reported as unreachable if one of its responses is 15 seconds overdue, and the broker has not responded
 * on any connection since the previous sample. Time in which an event loop of this proxy was stuck does not count,
 * because the response may have waited here. Only the thread that takes the samples uses this class.
 */
final class SilentBrokers {

    /** A broker that responds sooner is only slow. */
    private static final Duration NO_RESPONSE = Duration.ofSeconds(15);

    private final BrokerTracker tracker;
    private final Set<Broker> silent = new HashSet<>();

    // The current sample. An empty Optional stands for the bootstrap address.
    private final Set<Optional<Broker>> answering = new HashSet<>();
    private final Map<Optional<Broker>, Set<String>> waitingGroups = new HashMap<>();

    SilentBrokers(BrokerTracker tracker) {
        this.tracker = tracker;
    }

    /** Adds the reading of an open connection to the sample. */
    void add(Optional<Broker> broker, String groupId, Reading reading) {
        if (reading.wasAnswered()) {
            answering.add(broker);
        } else if (!reading.overdue().isZero()
                && tracker.withoutStalls(reading.overdue()).compareTo(NO_RESPONSE) >= 0) {
            waitingGroups.computeIfAbsent(broker, first -> new HashSet<>()).add(groupId);
        }
    }

    /** Reports the silent and the recovered brokers of this sample to the tracker, and starts the next sample. */
    void report() {
        for (Optional<Broker> broker : answering) {
            waitingGroups.remove(broker);
            // The bootstrap address may lead to this broker.
            waitingGroups.remove(Optional.<Broker>empty());
            broker.filter(silent::remove).ifPresent(tracker::responded);
        }
        waitingGroups.forEach((broker, groupIds) -> {
            tracker.attemptFailed(broker, "there was no response");
            broker.ifPresent(node -> {
                silent.add(node);
                groupIds.forEach(groupId -> tracker.referred(groupId, node.id()));
            });
        });
        answering.clear();
        waitingGroups.clear();
    }
}
