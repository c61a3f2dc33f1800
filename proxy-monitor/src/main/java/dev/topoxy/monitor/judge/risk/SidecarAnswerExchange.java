package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lets the sidecars of an application share the brokers' answers to the queries for risks, so that only one sidecar has
 * to send the queries. The oldest sidecar that can reach the brokers sends its answers to the other sidecars, which
 * cache them. Those sidecars only query the brokers themselves for missing answers, or when the shared answers stop
 * arriving. Thread-safe.
 */
final class SidecarAnswerExchange {
    private static final Duration EXPIRY = Duration.ofSeconds(30);

    /**
     * The known entries of the caches in {@link BrokerAnswers}. Sidecars exchange this record by its component names,
     * including those of nested records, so do not rename them.
     */
    record Answered(
            Map<String, Set<Integer>> brokers,
            Map<String, Duration> offsetsRetention,
            Map<String, LogSettings> settings,
            Map<String, Integer> replicas,
            Map<String, RequestedTopics> requestedTopics,
            Map<String, List<RecordAges.OldRecords>> oldRecords) {}

    /**
     * The answers that one sidecar sends to the others.
     *
     * @param started when the sender started, in microseconds since the epoch. An instant would be converted to the
     *     clock of each receiver, while this number is the same at all proxies.
     */
    private record Offer(long started, Answered answers) {}

    private final Fleet fleet;
    private final BrokerAnswers facts;
    private final long started;
    private final BoundedMap<String, Offer> here;
    private final SharedSection<Offer> elsewhere;

    SidecarAnswerExchange(Fleet fleet, BrokerAnswers facts, HeapShare share, ModelClock clock) {
        this.fleet = fleet;
        this.facts = facts;
        started = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
        here = new BoundedMap<>(share, EXPIRY, clock::nanoTime);
        elsewhere = fleet.share("risk-facts", Offer.class, new SharedSection.Source<>(here::find));
    }

    /** Returns whether other sidecars have had no time yet to send their answers. */
    boolean awaitsOthers() {
        return fleet.awaitsFirstSummaries();
    }

    /**
     * Caches the answers of an older sidecar. If there is no older sidecar, offers this sidecar's answers to the
     * others.
     */
    void exchange(RiskQuestions questions) {
        String name = questions.application();
        boolean isOwn = fleet.hasClientsHere(name);
        Optional<Offer> oldest = elsewhere.current(name).stream()
                .filter(offer -> offer.started < started || !isOwn)
                .min(Comparator.comparingLong(Offer::started));
        if (oldest.isPresent()) {
            facts.learn(oldest.get().answers);
        } else if (isOwn) {
            facts.answersTo(questions).ifPresent(answers -> here.tryPutQuietly(name, new Offer(started, answers)));
        }
    }
}
