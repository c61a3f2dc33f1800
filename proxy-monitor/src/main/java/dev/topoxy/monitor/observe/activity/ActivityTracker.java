package dev.topoxy.monitor.observe.activity;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.limit.MonitorHeapParts;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.observe.activity.ConnectionMeter.Reading;
import dev.topoxy.monitor.observe.activity.MeasuredConnection.Owner;
import dev.topoxy.monitor.observe.activity.ThreadWaits.Share;
import dev.topoxy.monitor.observe.broker.BrokerTracker;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.ClientRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Measures what the threads of each application wait for, such as new records, a broker or a quota. This class times
 * the requests on the application's connections to this proxy. Every five seconds, it takes a sample, which sums up
 * these times by thread and by broker. Only {@link #waits} is thread-safe.
 */
public final class ActivityTracker implements ObservingFeature {

    /** The samples of about a minute make up a {@link BrokerTime}. */
    private static final int SAMPLES_PER_BROKER = 12;

    /**
     * A client that needs a broker reconnects within this time: it retries after a second, and an attempt may take ten
     * seconds to fail.
     */
    private static final Duration RECONNECT = Duration.ofSeconds(15);

    /** A closed connection. Its client may be waiting to reconnect. */
    private record Lost(Owner owner, long at) {}

    /**
     * What is known about an application.
     *
     * @param samples the response times of the application's brokers in each of the last samples, oldest first
     */
    private record SizedValue(GroupWaits waits, List<List<BrokerTime>> samples) {}

    private final ClientAttribution attribution;
    private final BrokerTracker brokers;
    private final SilentBrokers silentBrokers;
    private final LongSupplier nanoTime;

    /** Has one entry for each connection. The memory budget for connections covers these entries. */
    private final Map<ConnectionMeter, Owner> open = new LinkedHashMap<>();

    private final BoundedMap<ConnectionMeter, Lost> lost;
    private final BoundedMap<String, Packed<SizedValue>> groups;
    private long sampledAt;

    /**
     * Creates a tracker that knows no connections.
     *
     * @param telemetry the memory budget for client metrics, of which this tracker uses a part
     */
    public ActivityTracker(
            ClientAttribution attribution, BrokerTracker brokers, HeapShare telemetry, LongSupplier nanoTime) {
        this.attribution = attribution;
        this.brokers = brokers;
        this.nanoTime = nanoTime;
        silentBrokers = new SilentBrokers(brokers);
        HeapShare share = telemetry.part(MonitorHeapParts.ACTIVITY);
        groups = new BoundedMap<>(share);
        lost = new BoundedMap<>(share.part(MonitorHeapParts.LOST_CONNECTIONS));
        sampledAt = nanoTime.getAsLong();
    }

    @Override
    public List<Observer> observers(ClientConnection connection) {
        MeasuredConnection measured = new MeasuredConnection(this, connection, attribution.of(connection));
        return RequestObserver.Api.ALL.stream()
                .<Observer>map(api -> api.observer(measured))
                .toList();
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    void opened(ConnectionMeter meter, Owner owner) {
        open.put(meter, owner);
    }

    void closed(ConnectionMeter meter) {
        Owner owner = open.remove(meter);
        if (owner != null) {
            lost.put(meter, new Lost(owner, nanoTime()));
        }
    }

    /**
     * Takes a sample from the meters of all connections. Call it every five seconds, while no traffic is being
     * observed.
     */
    public void sample() {
        long now = nanoTime();
        long period = Math.max(1, now - sampledAt);
        sampledAt = now;
        Map<String, Sample> samples = new HashMap<>();
        open.forEach((meter, owner) -> {
            Reading reading = meter.read(period, now);
            samples.computeIfAbsent(owner.groupId(), first -> new Sample()).add(owner, reading, true);
            silentBrokers.add(owner.broker(), owner.groupId(), reading);
        });
        silentBrokers.report();
        for (Map.Entry<ConnectionMeter, Lost> entry : lost.entries()) {
            Owner owner = entry.getValue().owner;
            Reading reading = entry.getKey().read(period, now);
            Optional<Duration> failed =
                    owner.broker().flatMap(broker -> brokers.sinceLastFailure(owner.groupId(), broker.id()));
            if (failed.filter(ago -> ago.compareTo(RECONNECT) <= 0).isPresent()) {
                WaitCause wait = reading.hasFetched() ? WaitCause.FETCH : WaitCause.REQUEST;
                samples.computeIfAbsent(owner.groupId(), first -> new Sample())
                        .add(owner, new Reading(Map.of(wait, 100), 0, 0, Duration.ZERO, false, false), false);
            } else if (failed.isEmpty() && now - entry.getValue().at > RECONNECT.toNanos()) {
                lost.remove(entry.getKey());
            }
        }
        groups.keys().stream().filter(id -> !samples.containsKey(id)).forEach(groups::remove);
        samples.forEach(this::keep);
    }

    private void keep(String groupId, Sample sample) {
        List<List<BrokerTime>> earlier =
                groups.find(groupId).map(known -> known.get().samples).orElse(List.of());
        List<BrokerTime> latest = sample.brokers();
        List<BrokerTime> all = Stream.concat(earlier.stream().flatMap(List::stream), latest.stream())
                .toList();
        List<BrokerTime> answered = latest.stream()
                .map(time ->
                        new BrokerTime(time.broker(), time.address(), time.responses(), time.usual(), Duration.ZERO))
                .toList();
        SizedValue measured = new SizedValue(
                new GroupWaits(ThreadWaits.byThread(sample.threads), GroupWaits.byBroker(all)),
                Stream.concat(earlier.stream(), Stream.of(answered))
                        .skip(earlier.size() == SAMPLES_PER_BROKER - 1 ? 1 : 0)
                        .toList());
        if (!groups.tryPut(groupId, Packed.of(measured))) {
            groups.remove(groupId);
        }
    }

    /** Returns the last sample of an application. */
    public Optional<GroupWaits> waits(String groupId) {
        return groups.find(groupId).map(known -> known.get().waits);
    }

    /** The readings of the connections of one application. */
    private static final class Sample {
        private final List<ThreadWaits> threads = new ArrayList<>();
        private final Map<Broker, List<Reading>> readings = new HashMap<>();

        void add(Owner owner, Reading reading, boolean isOpen) {
            owner.broker()
                    .filter(any -> isOpen)
                    .ifPresent(broker -> readings.computeIfAbsent(broker, first -> new ArrayList<>())
                            .add(reading));
            ClientRole role = owner.source().role();
            // A stream thread does not wait for the changelogs of its standby tasks.
            if (role == ClientRole.RESTORE_CONSUMER) {
                return;
            }
            OptionalInt broker = owner.broker().stream().mapToInt(Broker::id).findAny();
            List<Share> shares = reading.percents().entrySet().stream()
                    // The broker that reports an error is seldom its cause.
                    .map(each -> new Share(
                            each.getKey(),
                            each.getValue(),
                            each.getKey() == WaitCause.RETRY ? OptionalInt.empty() : broker))
                    .toList();
            threads.add(new ThreadWaits(
                    owner.consumerId(),
                    owner.source().address(),
                    owner.source().instance(),
                    isOpen && role != ClientRole.PRODUCER,
                    reading.hasFetched(),
                    shares));
        }

        List<BrokerTime> brokers() {
            return readings.entrySet().stream()
                    .map(each -> timeOf(each.getKey(), each.getValue()))
                    .toList();
        }

        private static BrokerTime timeOf(Broker broker, List<Reading> readings) {
            long responses = readings.stream().mapToLong(Reading::responses).sum();
            long nanos = readings.stream().mapToLong(Reading::responseNanos).sum();
            Duration usual = Duration.ofNanos(nanos / Math.max(1, responses));
            Duration overdue =
                    Collections.max(readings.stream().map(Reading::overdue).toList());
            return new BrokerTime(broker.id(), broker.address().toString(), responses, usual, overdue);
        }
    }
}
