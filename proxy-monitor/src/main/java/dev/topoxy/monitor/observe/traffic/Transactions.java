package dev.topoxy.monitor.observe.traffic;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How the transactions of an application have ended.
 *
 * @param committed the number of committed transactions
 * @param aborts the latest transactions that were not committed, oldest first
 * @param lastCommits the time of the last commit of each recently active producer, by transactional id
 * @param producers the transactional ids that commit offsets for the application. Producers of Kafka Streams are not
 *     listed, because their client ids already show the application.
 */
public record Transactions(
        long committed,
        Optional<Instant> lastCommit,
        List<Abort> aborts,
        Map<String, Instant> lastCommits,
        List<String> producers) {

    public static final Transactions NONE = new Transactions(0, Optional.empty(), List.of(), Map.of(), List.of());

    private static final int MAX_ABORTS = 50;
    private static final int MAX_PRODUCERS = 50;
    private static final int SAMPLE_SECONDS = 5;

    public Transactions {
        aborts = last(MAX_ABORTS, aborts.size() > MAX_ABORTS ? sampled(aborts) : aborts);
        producers = last(MAX_PRODUCERS, producers);
        lastCommits = lastCommits.size() <= MAX_PRODUCERS
                ? Map.copyOf(lastCommits)
                : lastCommits.entrySet().stream()
                        .sorted(Map.Entry.<String, Instant>comparingByValue().reversed())
                        .limit(MAX_PRODUCERS)
                        .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /**
     * A transaction that its producer has aborted, or that the broker has aborted after its timeout.
     *
     * @param time when the producer aborted it or learned about the timeout
     * @param timeoutMillis the producer's {@code transaction.timeout.ms} if the transaction has timed out, otherwise 0
     * @param committedSince whether the same producer has committed a later transaction
     */
    public record Abort(
            String transactionalId, String instance, Instant time, long timeoutMillis, boolean committedSince) {
        public boolean timedOut() {
            return timeoutMillis > 0;
        }

        private Abort overcome() {
            return new Abort(transactionalId, instance, time, timeoutMillis, true);
        }

        /**
         * Returns this abort, updated with the time of its producer's last commit. Returns empty if that commit shows
         * that the transaction cannot have timed out. A false timeout arises at a proxy that relays a producer's writes
         * but not its commits, because that proxy mistakes all the transactions for a single long transaction.
         */
        private Optional<Abort> given(Instant commit) {
            if (commit.isAfter(time)) {
                return Optional.of(overcome());
            }
            return commit.plusMillis(timeoutMillis / 2).isAfter(time) ? Optional.empty() : Optional.of(this);
        }
    }

    /**
     * Keeps one abort per producer for every five seconds. If a producer aborts in a tight loop, the list then still
     * shows when the loop started.
     */
    private static List<Abort> sampled(List<Abort> aborts) {
        Set<List<Object>> seen = new HashSet<>();
        return aborts.stream()
                .filter(each -> seen.add(List.of(each.transactionalId, each.time.getEpochSecond() / SAMPLE_SECONDS)))
                .toList();
    }

    private static <T> List<T> last(int count, List<T> all) {
        return List.copyOf(all.subList(Math.max(0, all.size() - count), all.size()));
    }

    /** Merges what several proxies have seen. */
    static Transactions of(List<Transactions> all) {
        if (all.stream().allMatch(NONE::equals)) {
            return NONE;
        }
        Map<String, Instant> commits = all.stream()
                .flatMap(each -> each.lastCommits.entrySet().stream())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, Map.Entry::getValue, BinaryOperator.maxBy(Instant::compareTo)));
        return new Transactions(
                all.stream().mapToLong(Transactions::committed).sum(),
                all.stream().flatMap(each -> each.lastCommit.stream()).max(Comparator.naturalOrder()),
                all.stream()
                        .flatMap(each -> each.aborts.stream())
                        .flatMap(abort ->
                                abort.given(commits.getOrDefault(abort.transactionalId, Instant.EPOCH)).stream())
                        .sorted(Comparator.comparing(Abort::time))
                        .toList(),
                commits,
                all.stream()
                        .flatMap(each -> each.producers.stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    Transactions withCommit(String transactionalId, Instant time) {
        List<Abort> updated = new ArrayList<>(aborts);
        updated.replaceAll(abort -> abort.transactionalId.equals(transactionalId) ? abort.overcome() : abort);
        Map<String, Instant> commits = new HashMap<>(lastCommits);
        commits.put(transactionalId, time);
        return new Transactions(committed + 1, Optional.of(time), updated, commits, producers);
    }

    Transactions with(Abort abort) {
        List<Abort> more = new ArrayList<>(aborts);
        more.add(abort);
        return new Transactions(committed, lastCommit, more, lastCommits, producers);
    }

    Transactions withProducer(String transactionalId) {
        Stream<String> all = Stream.concat(producers.stream(), Stream.of(transactionalId));
        return new Transactions(
                committed, lastCommit, aborts, lastCommits, all.distinct().toList());
    }
}
