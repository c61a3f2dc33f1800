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
 * Detects brokers that have stopped responding although their connections stay open, because they are frozen or their
 * packets are lost. A broker is reported as unreachable if a response is 15 seconds overdue and it has answered on no
 * measured connection since the last sample. Failed connection attempts would show this too late, because clients may
 * wait for minutes before they reconnect. Only the thread that reads the meters uses this class.
 */
final class SilentBrokers {

    /** A broker that responds sooner is only slow. */
    private static final Duration NO_RESPONSE = Duration.ofSeconds(15);

    private final BrokerTracker tracker;
    private final Set<Broker> silent = new HashSet<>();

    // The present sample. An empty broker is the bootstrap address.
    private final Set<Optional<Broker>> answering = new HashSet<>();
    private final Map<Optional<Broker>, Set<String>> waitingGroups = new HashMap<>();

    SilentBrokers(BrokerTracker tracker) {
        this.tracker = tracker;
    }

    /** Adds the reading of an open connection to the sample. */
    void add(Optional<Broker> broker, String groupId, Reading reading) {
        if (reading.wasAnswered()) {
            answering.add(broker);
        } else if (reading.overdue().compareTo(NO_RESPONSE) >= 0) {
            waitingGroups.computeIfAbsent(broker, first -> new HashSet<>()).add(groupId);
        }
    }

    /** Tells the tracker what the sample has shown, and starts the next one. */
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
