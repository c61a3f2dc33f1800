package dev.topoxy.core.address;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Remembers which addresses of one cluster have failed, by host name and by IP address. Thread-safe.
 *
 * <p>After a failure, Kafka's Java client moves on to the next address of a name ({@code ClusterConnectionStates}).
 * Behind the proxy, each retry of a client is a new session, so the sessions share this memory. An address that has
 * failed is tried last, but is never left out.
 */
public final class ConnectFailures {

    /** Long enough to get past dozens of addresses that each take a timeout. */
    private static final Duration TRY_LAST = Duration.ofMinutes(5);

    /** Clients that need a broker retry sooner, also after a request timeout. */
    private static final Duration REPORT = Duration.ofMinutes(1);

    private static final int MAX_ADDRESSES = 4096;

    private record Failure(long nanos, Optional<BrokerProblem> problem) {}

    private final LongSupplier nanoClock;

    /** The last failure of each address, oldest first. */
    private final Map<HostPort, Failure> failures = new LinkedHashMap<>();

    public ConnectFailures(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records a failure, whether or not another address then serves the client. */
    public synchronized void failed(HostPort address) {
        put(address, problemAt(address));
    }

    /** Records a failure that has ended a client's connection. Returns whether the problem is new. */
    public synchronized boolean report(HostPort address, BrokerProblem problem) {
        Optional<BrokerProblem> before = problemAt(address);
        // A known loop is not replaced by a later problem. Only the innermost connection of a loop detects it, and the
        // outer ones merely see that they are closed without a response.
        BrokerProblem now =
                before.filter(known -> known.kind() == BrokerProblem.Kind.LOOP).orElse(problem);
        put(address, Optional.of(now));
        return !before.equals(Optional.of(now));
    }

    private void put(HostPort address, Optional<BrokerProblem> problem) {
        failures.remove(address);
        failures.put(address, new Failure(nanoClock.getAsLong(), problem));
        if (failures.size() > MAX_ADDRESSES) {
            failures.remove(failures.keySet().iterator().next());
        }
    }

    /** Forgets the failure of an address, because a new connection to it has got a response. */
    public synchronized void responded(HostPort address) {
        failures.remove(address);
    }

    /** Returns the choices that have not failed lately in their order, and then the others, the latest failure last. */
    public synchronized <T> List<T> failedLast(List<T> choices, Function<T, HostPort> addressOf) {
        long since = nanoClock.getAsLong() - TRY_LAST.toNanos();
        return choices.stream()
                .sorted(Comparator.comparingLong(choice -> {
                    Failure last = failures.get(addressOf.apply(choice));
                    return last == null ? 0 : Math.max(0, last.nanos - since);
                }))
                .toList();
    }

    synchronized boolean hasFailedSince(HostPort address, long nanos) {
        Failure last = failures.get(address);
        return last != null && last.nanos - nanos >= 0;
    }

    /** Returns the problems of the addresses that have failed in the last minute, and have not responded since. */
    synchronized List<BrokerProblem> problems() {
        return failures.keySet().stream()
                .flatMap(address -> problemAt(address).stream())
                .toList();
    }

    private Optional<BrokerProblem> problemAt(HostPort address) {
        return Optional.ofNullable(failures.get(address))
                .filter(last -> nanoClock.getAsLong() - last.nanos < REPORT.toNanos())
                .flatMap(Failure::problem);
    }
}
