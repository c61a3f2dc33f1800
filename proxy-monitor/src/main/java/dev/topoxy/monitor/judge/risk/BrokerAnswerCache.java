package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Caches the brokers' answers to one kind of query, such as the settings of topics, and decides when to ask again. One
 * thread asks, while others read.
 *
 * @param <V> the answer for one topic or group, or for the cluster
 */
final class BrokerAnswerCache<V> {

    /** The long wait before a denied query is repeated, because brokers log each request that they deny. */
    private static final Duration AFTER_DENIAL = Duration.ofMinutes(5);

    private static final Duration AFTER_FAILURE = Duration.ofSeconds(30);

    /** Answers that expire within this time are renewed together. */
    private static final Duration BETWEEN_RENEWALS = Duration.ofSeconds(10);

    /**
     * The limit on the answers that are renewed at once, which bounds the load on the brokers. The most overdue answers
     * go first.
     */
    private static final int MAX_RENEWALS = 500;

    /**
     * An answer that has not been renewed for this long is dropped. It is too old to show, or its application is gone.
     */
    private static final Duration EXPIRY = Duration.ofHours(1);

    private record Entry<V>(BrokerAnswer<V> fact, long askedAt) {}

    private final String subject;
    private final String right;
    private final HeapShare share;
    private final Supplier<Optional<String>> whyUnavailable;
    private final ModelClock clock;
    private final BoundedMap<String, Entry<V>> entries;
    private long renewedAt;

    /**
     * Creates an empty cache.
     *
     * @param subject what is asked for, such as "the settings of topics"
     * @param right the permission that the query needs
     */
    BrokerAnswerCache(String subject, String right, BrokerQueries queries, HeapShare share, ModelClock clock) {
        this.subject = subject;
        this.right = right;
        this.share = share;
        this.whyUnavailable = queries::whyUnavailable;
        this.clock = clock;
        entries = new BoundedMap<>(share, EXPIRY, clock::nanoTime);
        renewedAt = clock.nanoTime() - BETWEEN_RENEWALS.toNanos();
    }

    BrokerAnswer<V> get(String key) {
        Entry<V> entry = entries.get(key);
        return entry != null
                ? entry.fact
                : new BrokerAnswer.Unknown<>(whyUnavailable
                        .get()
                        .or(share::shortage)
                        .map(reason -> BrokerAnswer.Why.of(Cause.UNANSWERED, reason))
                        .orElse(BrokerAnswer.Why.of(Cause.PENDING, "Topoxy has not asked the brokers yet.")));
    }

    /** Returns the answer for a key, unless it was asked for before the given time. */
    Optional<V> askedSince(String key, Instant since) {
        return Optional.ofNullable(entries.get(key))
                .filter(entry -> !timeOf(entry).isBefore(since))
                .flatMap(entry -> entry.fact.value());
    }

    private Instant timeOf(Entry<V> entry) {
        return clock.instant().minusNanos(clock.nanoTime() - entry.askedAt);
    }

    /**
     * Queries the brokers for the keys that are new, or whose answer has expired. Blocks if there are such keys.
     *
     * @param validFor returns for how long the answer for a key is used
     */
    void update(
            Collection<String> keys,
            Function<String, Duration> validFor,
            Function<Set<String>, Answers<String, V>> ask) {
        long now = clock.nanoTime();
        boolean isFull = share.shortage().isPresent();
        Set<String> due = new HashSet<>();
        Map<String, Long> overdue = new HashMap<>();
        for (String key : keys) {
            Entry<V> entry = entries.get(key);
            if (entry != null) {
                Duration lifetime = lifetime(entry.fact, validFor.apply(key));
                overdue.put(key, now - entry.askedAt - lifetime.toNanos());
            } else if (!isFull) {
                due.add(key);
            }
        }
        if (now - renewedAt >= BETWEEN_RENEWALS.toNanos()
                && overdue.values().stream().anyMatch(nanos -> nanos >= 0)) {
            renewedAt = now;
            overdue.entrySet().stream()
                    .filter(each -> each.getValue() > -BETWEEN_RENEWALS.toNanos())
                    .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                    .limit(MAX_RENEWALS)
                    .forEach(each -> due.add(each.getKey()));
        }
        if (!due.isEmpty()) {
            Answers<String, V> answers = ask.apply(due);
            answers.values().forEach((key, value) -> put(key, new BrokerAnswer.Known<>(value), now));
            answers.errors().forEach((key, error) -> put(key, failed(key, error), now));
        }
    }

    /** Returns the known answers for the given keys. */
    Map<String, V> known(Set<String> keys) {
        Map<String, V> known = new HashMap<>();
        keys.forEach(key -> get(key).value().ifPresent(value -> known.put(key, value)));
        return known;
    }

    /** Caches answers from another source, as if the brokers had just returned them. */
    void learn(Map<String, V> answers) {
        answers.forEach((key, value) -> put(key, new BrokerAnswer.Known<>(value), clock.nanoTime()));
    }

    private void put(String key, BrokerAnswer<V> fact, long askedAt) {
        entries.tryPut(key, new Entry<>(fact, askedAt));
    }

    private Duration lifetime(BrokerAnswer<V> fact, Duration validFor) {
        if (fact instanceof BrokerAnswer.Unknown<V> unknown) {
            return unknown.why().cause() == Cause.DENIED ? AFTER_DENIAL : AFTER_FAILURE;
        }
        return fact instanceof BrokerAnswer.Known<V> ? validFor : AFTER_FAILURE;
    }

    private BrokerAnswer<V> failed(String key, Throwable error) {
        if (error instanceof UnknownTopicOrPartitionException || error instanceof GroupIdNotFoundException) {
            return new BrokerAnswer.Absent<>();
        }
        if (error instanceof AuthorizationException) {
            String reason = "Topoxy may not read " + subject + ". Allow its user " + right + ".";
            return new BrokerAnswer.Unknown<>(new BrokerAnswer.Why(Cause.DENIED, reason, Optional.of(right)));
        }
        BrokerAnswer<V> last = get(key);
        // Keep the last answer after a retriable error, so that a risk does not come and go with the restart of a
        // broker.
        if (error instanceof RetriableException && last instanceof BrokerAnswer.Known<V>) {
            return last;
        }
        String reason = error instanceof UnsupportedVersionException
                ? "These brokers do not show " + subject + "."
                : "The brokers have not told Topoxy " + subject + " ("
                        + error.getClass().getSimpleName() + ").";
        return new BrokerAnswer.Unknown<>(BrokerAnswer.Why.of(Cause.UNANSWERED, reason));
    }
}
