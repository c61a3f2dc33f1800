package dev.topoxy.monitor.observe.offset;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * A snapshot of the offsets that proxies have observed for one group in one partition: its commit, its last fetch and
 * the bounds of the log, each with its time. Proxies exchange this record, so do not rename its components.
 *
 * @param commit the committed offset; empty until a broker has accepted a commit, or has returned the offset
 * @param committer the sender and the time of the last commit that passed through a proxy
 * @param offeredAt when an offset was last sent in a transaction; empty if that transaction was seen to end
 * @param lookup the last request for the committed offset, which a consumer sends when it gets the partition
 * @param loss the offsets that were skipped when a broker last rejected a fetch as out of range
 * @param transaction the last open transaction whose producer Topoxy has looked for
 */
public record ObservedPartition(
        String topic,
        int partition,
        Optional<Commit> commit,
        Optional<Request> committer,
        Optional<Instant> offeredAt,
        Optional<Request> lookup,
        Optional<Fetch> fetch,
        Optional<Log> log,
        Optional<Loss> loss,
        Optional<Transaction> transaction)
        implements PartitionScoped {

    /**
     * If two offsets were observed within this time, their order is uncertain. Reports from other proxies take seconds
     * to arrive, and the offsets of a transaction only become visible a moment after the transaction ends.
     */
    public static final Duration SAME_TIME = Duration.ofSeconds(5);

    /**
     * The number of offsets at the end of a partition that may be transaction markers rather than records. Each
     * producer can leave a marker there, and only a fetch shows the difference.
     */
    public static final int LIKELY_MARKERS = 2;

    public ObservedPartition {
        PartitionScoped.check(topic, partition);
    }

    /**
     * A committed offset.
     *
     * @param offset negative if the group has none
     * @param streamTime the timestamp that Kafka Streams has put into the commit's metadata, or a negative number
     * @param since when a proxy first saw this offset; for a query, the time of the response
     * @param confirmedAt when a broker last accepted or returned this offset; for a query, the time of the request
     */
    public record Commit(long offset, long streamTime, Instant since, Instant confirmedAt) {}

    /**
     * A request that a broker has accepted.
     *
     * @param sender the member id of a commit, or the client id of a lookup; empty if there is none
     */
    public record Request(String sender, Instant at) {}

    /**
     * The latest fetch of a consumer.
     *
     * @param order the time of the fetch on the clock of the proxy that relayed it. Unlike {@code at}, this value is
     *     not converted to the receiver's clock, so all proxies have the same value.
     * @param recordsTo the offset after the last record that was seen, or a negative number. The offsets between this
     *     one and the fetch offset hold transaction markers or aborted records, or were fetched before the proxy
     *     started.
     * @param recordShare the fraction of the recently fetched offsets that held records
     * @param expectsMarker whether the consumer has received records of a transaction, but not yet its marker
     * @param abortedTo the offset after the last aborted record that was seen, or 0
     */
    public record Fetch(
            String clientId,
            long offset,
            Instant at,
            long order,
            Seek seek,
            long recordsTo,
            double recordShare,
            boolean expectsMarker,
            long abortedTo) {}

    /**
     * Where a consumer began to fetch.
     *
     * @param afterError whether the consumer jumped there because its previous offset was out of range
     */
    public record Seek(long offset, Instant at, boolean afterError) {}

    /**
     * The bounds of a partition.
     *
     * @param lastStable empty if the group also reads open transactions
     * @param end the high watermark
     * @param openSince when a proxy first saw the transaction that is open at the last stable offset
     */
    public record Log(
            OptionalLong start, OptionalLong lastStable, long end, Instant knownAt, Optional<Instant> openSince) {

        /** Returns the offset up to which the group can read. */
        public long readableEnd() {
            return lastStable.orElse(end);
        }
    }

    /** Records from offset {@code from} up to {@code to} that were deleted before the group had read them. */
    public record Loss(long from, long to, Instant noticedAt) {}

    /**
     * An open transaction.
     *
     * @param offset its first offset
     * @param transactionalId empty if Topoxy could not find it
     */
    public record Transaction(long offset, Optional<String> transactionalId) {}

    /** Returns a partition of which nothing is known. */
    public static ObservedPartition unknown(TopicPartition name) {
        return merge(name, List.of());
    }

    /** Combines what several proxies have seen of a partition. Their order does not matter, and neither do repeats. */
    public static ObservedPartition merge(TopicPartition name, List<ObservedPartition> parts) {
        return new ObservedPartition(
                name.topic(),
                name.partition(),
                mergeCommits(all(parts, ObservedPartition::commit)),
                latest(all(parts, ObservedPartition::committer), Request::at),
                latest(all(parts, ObservedPartition::offeredAt), time -> time),
                latest(all(parts, ObservedPartition::lookup), Request::at),
                mergeFetches(all(parts, ObservedPartition::fetch)),
                mergeLogs(all(parts, ObservedPartition::log)),
                latest(all(parts, ObservedPartition::loss), Loss::noticedAt),
                all(parts, ObservedPartition::transaction).stream()
                        .max(Comparator.comparingLong(Transaction::offset)
                                .thenComparing(each -> each.transactionalId.orElse(""))));
    }

    private static Optional<Commit> mergeCommits(List<Commit> commits) {
        return furthest(commits, Commit::confirmedAt, Commit::offset)
                .map(chosen -> commits.stream()
                        .filter(each -> each.offset == chosen.offset)
                        .reduce(
                                chosen,
                                (one, other) -> new Commit(
                                        one.offset,
                                        Math.max(one.streamTime, other.streamTime),
                                        Collections.min(List.of(one.since, other.since)),
                                        Collections.max(List.of(one.confirmedAt, other.confirmedAt)))));
    }

    /**
     * Returns the latest fetch, combined with the latest information about records. That information may come from
     * another proxy, because a proxy that has just started has seen no records yet.
     */
    private static Optional<Fetch> mergeFetches(List<Fetch> fetches) {
        return latest(fetches, Fetch::at).map(last -> {
            Fetch withRecords = fetches.stream()
                    .filter(each -> each.recordsTo >= 0)
                    .max(byTime(Fetch::at))
                    .orElse(last);
            return new Fetch(
                    last.clientId,
                    last.offset,
                    last.at,
                    last.order,
                    last.seek,
                    withRecords.recordsTo,
                    withRecords.recordShare,
                    withRecords.expectsMarker,
                    last.abortedTo);
        });
    }

    /**
     * Returns the latest end offset, combined with the latest known log start offset. The two may come from different
     * proxies, because queries do not always ask for the log start offset.
     */
    private static Optional<Log> mergeLogs(List<Log> logs) {
        return furthest(logs, Log::knownAt, Log::end).map(last -> {
            Log withStart = logs.stream()
                    .filter(each -> each.start.orElse(Long.MAX_VALUE) <= last.end)
                    .max(byTime(Log::knownAt))
                    .orElse(last);
            Optional<Instant> openSince = logs.stream()
                    .filter(each -> each.lastStable.equals(last.lastStable))
                    .flatMap(each -> each.openSince.stream())
                    .min(Comparator.naturalOrder());
            return new Log(withStart.start, last.lastStable, last.end, last.knownAt, openSince);
        });
    }

    private static <T> List<T> all(List<ObservedPartition> parts, Function<ObservedPartition, Optional<T>> fact) {
        return parts.stream().map(fact).flatMap(Optional::stream).toList();
    }

    private static <T> Optional<T> latest(List<T> facts, Function<T, Instant> time) {
        return facts.stream().max(byTime(time));
    }

    /**
     * Returns the observation with the highest offset, among those within {@code SAME_TIME} of the latest observation.
     */
    private static <T> Optional<T> furthest(List<T> facts, Function<T, Instant> time, ToLongFunction<T> offset) {
        return latest(facts, time)
                .flatMap(last -> facts.stream()
                        .filter(each -> !time.apply(each).plus(SAME_TIME).isBefore(time.apply(last)))
                        .max(Comparator.comparingLong(offset).thenComparing(byTime(time))));
    }

    /** Breaks ties by the content, so that the order of the proxies does not decide. */
    private static <T> Comparator<T> byTime(Function<T, Instant> time) {
        return Comparator.comparing(time).thenComparing(String::valueOf);
    }

    /**
     * Returns the committed offset. Returns -1 if there is none, if it is unknown, or if it belongs to a deleted topic
     * that had the same name.
     */
    public long committed() {
        return commit.filter(each -> log.filter(later ->
                                later.end < each.offset && later.knownAt.isAfter(each.confirmedAt.plus(SAME_TIME)))
                        .isEmpty())
                .map(Commit::offset)
                .orElse(-1L);
    }

    ObservedPartition withoutFetch() {
        return new ObservedPartition(
                topic, partition, commit, committer, offeredAt, lookup, Optional.empty(), log, loss, transaction);
    }

    /** Returns the last fetch or lookup, with the id of its client. */
    public Optional<Request> lastClient() {
        return fetch.filter(last -> lookup.isEmpty() || !lookup.get().at.isAfter(last.at))
                .map(last -> new Request(last.clientId, last.at))
                .or(this::lookup);
    }

    /** Returns whether a proxy has seen a client fetch, look up or commit the partition. */
    public boolean isCarried() {
        return fetch.isPresent() || lookup.isPresent() || committer.isPresent();
    }

    /** Returns whether only the brokers' list of the group's offsets has named the partition, and no client. */
    public boolean isOnlyListed() {
        return fetch.isEmpty()
                && committer.isEmpty()
                && lookup.stream().allMatch(last -> last.sender().isEmpty());
    }

    /** Returns when a client last asked for the partition, or the brokers last confirmed that it has a commit. */
    public Instant lastUsed() {
        Optional<Instant> committed = commit.filter(each -> each.offset >= 0).map(Commit::confirmedAt);
        return Collections.max(List.of(
                committed.orElse(Instant.EPOCH), lastClient().map(Request::at).orElse(Instant.EPOCH)));
    }

    /** Returns when a proxy last learned anything about the partition. */
    public Instant lastSeen() {
        return Stream.of(
                        commit.map(Commit::confirmedAt),
                        offeredAt,
                        lookup.map(Request::at),
                        fetch.map(Fetch::at),
                        log.map(Log::knownAt))
                .map(time -> time.orElse(Instant.EPOCH))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }
}
