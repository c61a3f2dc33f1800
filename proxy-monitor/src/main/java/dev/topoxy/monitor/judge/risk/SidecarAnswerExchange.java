package dev.topoxy.monitor.judge.risk;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.observe.offset.LogSettings;
import dev.topoxy.monitor.observe.offset.RequestedTopics;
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
 * Lets the sidecars of an application share the brokers' answers to the queries for risks, so that only one of them has
 * to ask. The oldest sidecar that can query the brokers sends its answers, and the others cache them as their own. The
 * others only ask for what is missing, or when the answers stop coming. Thread-safe.
 */
final class SidecarAnswerExchange {
    private static final Duration EXPIRY = Duration.ofSeconds(30);

    /** The known entries of the caches in {@link BrokerAnswers}. The names of all components, also nested ones, must stay. */
    record Answered(
            Map<String, Set<Integer>> brokers,
            Map<String, Duration> offsetsRetention,
            Map<String, LogSettings> settings,
            Map<String, Integer> replicas,
            Map<String, RequestedTopics> requestedTopics,
            Map<String, List<RecordAges.OldRecords>> oldRecords) {}

    /**
     * The section in a summary.
     *
     * @param started the start of the sender in microseconds. Unlike an instant, it reads the same at all proxies.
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
        elsewhere = fleet.share(
                "risk-facts", Offer.class, new SharedSection.Source<>(id -> Optional.ofNullable(here.get(id))));
    }

    /** Returns whether other sidecars have had no time yet to send their answers. */
    boolean awaitsOthers() {
        return fleet.awaitsFirstSummaries();
    }

    /** Takes the answers of an older sidecar, or else offers those of this one. */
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
