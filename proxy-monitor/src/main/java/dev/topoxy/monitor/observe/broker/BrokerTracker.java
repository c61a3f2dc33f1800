package dev.topoxy.monitor.observe.broker;

import dev.topoxy.core.address.Broker;
import dev.topoxy.core.filter.ClientConnection;
import dev.topoxy.core.filter.Observer;
import dev.topoxy.core.filter.ObservingFeature;
import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.group.Lateness;
import dev.topoxy.monitor.observe.traffic.ClientAttribution;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tracks which brokers of one cluster are unreachable or down, and which applications need these brokers. This class
 * also records when an event loop of this proxy stalls, because a client cannot tell such a stall from a broker outage.
 * Thread-safe; no method blocks.
 *
 * <ol>
 *   <li>A broker is unreachable after this proxy has failed to connect to it, or a request has stayed unanswered. The
 *       broker counts as reachable again when it responds, or when no attempt has failed for a minute.
 *   <li>A broker is down if Metadata responses no longer list it, and it is unreachable or holds offline replicas. The
 *       broker counts as up when it is listed again.
 * </ol>
 */
public final class BrokerTracker implements ObservingFeature {

    /**
     * A client that needs a broker retries within this time, and asks for its partition leaders before each attempt.
     */
    private static final Duration RETRY = Duration.ofMinutes(1);

    /**
     * A broker that no metadata has mentioned for this time has been removed from the cluster. Clients refresh their
     * metadata more often than this.
     */
    private static final Duration REMOVAL = Duration.ofMinutes(15);

    private record Referral(String groupId, int broker) {}

    private final TrafficTracker traffic;
    private final Supplier<Lateness> lateness;
    private final ModelClock clock;
    private final StallLog stalls;

    /** When an application was last told to use an unreachable broker, as a partition leader or a coordinator. */
    private final BoundedMap<Referral, Instant> referrals;

    // Clients cannot add to these, because all node ids come from the brokers.
    private final Map<Integer, Broker> known = new HashMap<>();
    private final Map<Integer, Outage> outages = new TreeMap<>();

    private Optional<Instant> lastReturn = Optional.empty();

    /**
     * The start of the current blackout, a period in which all attempts to reach a broker fail. During a blackout, no
     * broker tells clients their leaders and coordinators. Each client tries the brokers in turn, or only tries its
     * bootstrap address (KIP-899).
     */
    private Optional<Instant> blackoutSince = Optional.empty();

    /**
     * The brokers that have lost a connection since the last sign of life from any broker. A sign of life is a Metadata
     * response, or the first response on a new connection.
     */
    private final Set<Broker> disconnected = new HashSet<>();

    /** The ids of the brokers that are unreachable but not down. Can be read without the lock. */
    private volatile Set<Integer> unreachable = Set.of();

    public BrokerTracker(TrafficTracker traffic, Supplier<Lateness> lateness, HeapShare share, ModelClock clock) {
        this.traffic = traffic;
        this.lateness = lateness;
        this.clock = clock;
        stalls = new StallLog(clock::nanoTime);
        referrals = BoundedMap.firstCome(share, REMOVAL, clock::nanoTime, (key, time) -> List.of(key.groupId));
    }

    /**
     * Returns the observers of a new connection. Also records that the broker is reachable, because this method is only
     * called after the broker has responded to the client.
     */
    @Override
    public List<Observer> observers(ClientConnection connection) {
        connection.broker().ifPresentOrElse(this::responded, this::endBlackout);
        ClientAttribution.Link client = traffic.attribution().of(connection);
        List<Observer> observers = new ArrayList<>(List.of(new MetadataObserver(this, connection)));
        ReferralObserver.Fields.ALL.forEach(
                fields -> observers.add(new ReferralObserver(fields, this, connection, client)));
        return observers;
    }

    private synchronized void endBlackout() {
        if (blackoutSince.isPresent() && outages.isEmpty()) {
            // This proxy was started during the blackout, so it knew no broker for which it could record an outage.
            lastReturn = Optional.of(clock.instant());
        }
        blackoutSince = Optional.empty();
        disconnected.clear();
    }

    synchronized void disconnected(Broker broker) {
        disconnected.add(broker);
    }

    /** Notes that a broker can be reached. */
    public synchronized void responded(Broker broker) {
        endBlackout();
        known.put(broker.id(), broker);
        if (unreachable.contains(broker.id())) {
            end(broker.id());
            publish();
        }
    }

    @Override
    public void connectFailed(Broker broker, String reason) {
        attemptFailed(unlessBootstrap(broker), reason);
    }

    /** Applications cannot use such a broker either, so it is tracked like an unreachable one. */
    @Override
    public void proxyLoginFailed(Broker broker, String reason) {
        attemptFailed(unlessBootstrap(broker), reason, true);
    }

    private static Optional<Broker> unlessBootstrap(Broker broker) {
        return Optional.of(broker).filter(node -> node.id() != Broker.BOOTSTRAP);
    }

    /**
     * Notes that a broker was not reached.
     *
     * @param broker empty for the bootstrap address
     */
    public void attemptFailed(Optional<Broker> broker, String reason) {
        attemptFailed(broker, reason, false);
    }

    private synchronized void attemptFailed(Optional<Broker> broker, String reason, boolean loginFailed) {
        Instant now = clock.instant();
        blackoutSince = blackoutSince.or(() -> Optional.of(now));
        outages.replaceAll((id, outage) -> isPartOfBlackout(outage) ? outage.seenAt(now) : outage);
        // A client that has lost all its brokers at once may only try its bootstrap address.
        broker.map(Set::of).orElse(disconnected).forEach(each -> markUnreachable(each, reason, loginFailed, now));
        publish();
    }

    private void markUnreachable(Broker broker, String reason, boolean loginFailed, Instant now) {
        Optional<Outage> before = Optional.ofNullable(outages.get(broker.id()))
                .filter(outage -> outage.down() || isWithin(RETRY, outage.last(), now));
        boolean down = before.filter(Outage::down).isPresent();
        Instant since = before.map(Outage::since).orElse(now);
        outages.put(
                broker.id(),
                new Outage(broker.id(), broker.address().toString(), down, reason, loginFailed, since, now));
    }

    @Override
    public void relayStalled(Duration length) {
        stalls.add(length);
    }

    /** Returns how much of a wait for a response remains if this proxy's own stalls are deducted. At most a minute. */
    public Duration withoutStalls(Duration wait) {
        return stalls.unexplained(wait);
    }

    /**
     * Learns which brokers the cluster lists.
     *
     * @param offline brokers that hold offline replicas. If such a broker is also running, it has only lost a disk.
     */
    public synchronized void listed(Set<Integer> running, Set<Integer> offline) {
        if (running.isEmpty()) {
            // The broker that has responded is still starting.
            return;
        }
        endBlackout();
        Instant now = clock.instant();
        for (int broker : offline) {
            if (!running.contains(broker)) {
                String address = Optional.ofNullable(known.get(broker))
                        .map(each -> each.address().toString())
                        .orElse("");
                outages.merge(
                        broker, new Outage(broker, address, true, "", false, now, now), (old, any) -> old.seenAt(now));
            }
        }
        for (Outage outage : List.copyOf(outages.values())) {
            if (running.contains(outage.broker())) {
                if (outage.down() || !isWithin(RETRY, outage.last(), now)) {
                    end(outage.broker());
                }
            } else if (isWithin(REMOVAL, outage.last(), now)) {
                outages.put(outage.broker(), outage.asDown());
            } else {
                outages.remove(outage.broker());
            }
        }
        publish();
    }

    private void end(int broker) {
        outages.remove(broker);
        lastReturn = Optional.of(clock.instant());
    }

    private void publish() {
        unreachable = outages.values().stream()
                .filter(outage -> !outage.down())
                .map(Outage::broker)
                .collect(Collectors.toSet());
    }

    boolean hasUnreachable() {
        return !unreachable.isEmpty();
    }

    /** Notes that a client of an application was told to use a broker, or waits for it. */
    public void referred(String groupId, int broker) {
        if (unreachable.contains(broker)) {
            referrals.put(new Referral(groupId, broker), clock.instant());
        }
    }

    /** Returns whether any broker is down, as far as this proxy knows. */
    public synchronized boolean hasDown() {
        return outages.values().stream().anyMatch(Outage::down);
    }

    /**
     * Returns the time since the last failed attempt to reach a broker. Empty unless the broker is unreachable and the
     * application needs it.
     */
    public Optional<Duration> sinceLastFailure(String groupId, int broker) {
        if (!unreachable.contains(broker)) {
            return Optional.empty();
        }
        return obstacles(groupId).stream()
                .flatMap(obstacles -> obstacles.outages().stream())
                .filter(outage -> outage.broker() == broker)
                .findFirst()
                .map(outage -> Duration.between(outage.last(), clock.instant()));
    }

    /** Returns the outages and stalls that affect an application at this proxy, or empty if there have been none. */
    public Optional<BrokerObstacles> obstacles(String groupId) {
        Instant now = clock.instant();
        Instant active = traffic.lastActive(groupId).orElse(Instant.EPOCH);
        ProxyStalls suffered = isWithin(RETRY, active, now) ? stalls.lastMinute() : ProxyStalls.NONE;
        synchronized (this) {
            List<Outage> relevant = outages.values().stream()
                    .filter(outage ->
                            outage.down() || (isWithin(RETRY, outage.last(), now) && needs(groupId, active, outage)))
                    .toList();
            return Optional.of(new BrokerObstacles(relevant, lastReturn, suffered))
                    .filter(found -> !found.equals(BrokerObstacles.NONE));
        }
    }

    /**
     * Returns whether an application needs the broker of an outage, which is the case if it was recently told to use
     * that broker. During a blackout, no broker can tell it so. Then every application that was active until the
     * blackout counts as needing the broker.
     */
    private boolean needs(String groupId, Instant active, Outage outage) {
        Instant referred = referrals.get(new Referral(groupId, outage.broker()));
        return (referred != null && isWithin(RETRY, referred, outage.last()))
                || (isPartOfBlackout(outage)
                        && isWithin(RETRY, active, blackoutSince.orElseThrow())
                        && isSilentIn(outage, active));
    }

    /**
     * Returns whether an application has got no response in an outage. A busy event loop may read the broker's last
     * response after another one has failed to connect, so an early response only counts while it is recent.
     */
    private boolean isSilentIn(Outage outage, Instant active) {
        Lateness reads = lateness.get();
        return !active.isAfter(outage.since())
                || (!reads.isAfter(active, outage.since()) && reads.isAfter(outage.last(), active));
    }

    private boolean isPartOfBlackout(Outage outage) {
        return blackoutSince.filter(start -> !outage.since().isBefore(start)).isPresent();
    }

    private static boolean isWithin(Duration limit, Instant earlier, Instant later) {
        return !earlier.plus(limit).isBefore(later);
    }
}
