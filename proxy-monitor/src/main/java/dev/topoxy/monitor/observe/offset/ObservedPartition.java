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
 * @param commit empty until a broker has accepted or named the committed offset
 * @param committer the last commit that passed a proxy
 * @param offeredAt when a transaction last included an offset, unless it was seen to end
 * @param lookup the last request for the committed offset, which a consumer sends when it gets the partition
 * @param loss what was skipped when a broker last rejected a fetch as out of range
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
     * Offsets that were seen this close together may have been seen in either order. Summaries take seconds to arrive,
     * and the offsets of a transaction become visible a moment after its end.
     */
    public static final Duration SAME_TIME = Duration.ofSeconds(5);

    /** A partition can end with a marker for each of its producers. Only a fetch tells them from records. */
    public static final int LIKELY_MARKERS = 2;

    public ObservedPartition {
        PartitionScoped.check(topic, partition);
    }

    /**
     * A committed offset.
     *
     * @param offset negative if the group has none
     * @param streamTime the partition's time in Kafka Streams, or a negative number
     * @param since when a proxy first saw this offset
     * @param confirmedAt when a broker last accepted or named it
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
     * @param order the time of the fetch on the clock of its proxy. Unlike {@code at}, it is the same at all proxies.
     * @param recordsTo the offset after the last record that was seen, or a negative number. Later offsets up to that of
     *     the fetch hold markers and aborted records, or were fetched before the proxy started.
     * @param recordShare the part of the recent offsets that held records
     * @param expectsMarker whether it has got records of a transaction, and no marker since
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
     * @param afterError whether it jumped there because its offset was out of range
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

    /** Takes the latest fetch, with the latest known records. A proxy that has just started has seen none yet. */
    private static Optional<Fetch> mergeFetches(List<Fetch> fetches) {
        return latest(fetches, Fetch::at).map(last -> {
            Fetch withRecords = latest(
                            fetches.stream().filter(each -> each.recordsTo >= 0).toList(), Fetch::at)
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
     * Takes the latest end, with the latest known start. They may come from different proxies, because queries do not
     * always ask for the start.
     */
    private static Optional<Log> mergeLogs(List<Log> logs) {
        return furthest(logs, Log::knownAt, Log::end).map(last -> {
            Log withStart = latest(
                            logs.stream()
                                    .filter(each -> each.start.orElse(Long.MAX_VALUE) <= last.end)
                                    .toList(),
                            Log::knownAt)
                    .orElse(last);
            return new Log(
                    withStart.start,
                    last.lastStable,
                    last.end,
                    last.knownAt,
                    logs.stream()
                            .filter(each -> each.lastStable.equals(last.lastStable))
                            .flatMap(each -> each.openSince.stream())
                            .min(Comparator.naturalOrder()));
        });
    }

    private static <T> List<T> all(List<ObservedPartition> parts, Function<ObservedPartition, Optional<T>> fact) {
        return parts.stream().map(fact).flatMap(Optional::stream).toList();
    }

    private static <T> Optional<T> latest(List<T> facts, Function<T, Instant> time) {
        return facts.stream().max(byTime(time));
    }

    /** Returns the latest observation, or one with a higher offset that was seen at the same time. */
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

    /** Returns the committed offset, or -1 if there is none, it is unknown, or it is from an earlier topic of this name. */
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
