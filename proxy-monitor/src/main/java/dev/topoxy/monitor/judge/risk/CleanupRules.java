package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.diagnosis.Caution;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.LongerRetention;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.query.LogSettings;
import dev.topoxy.monitor.observe.query.RequestedTopics;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds topics whose cleanup policy does not fit their purpose, such as a changelog that is not compacted. Kafka
 * Streams only sets the policy when it creates a topic, so it never corrects a wrong policy.
 */
final class CleanupRules {

    /**
     * Matches the changelogs of the stores of a stream-stream join, with generated names or with names given by the
     * developer.
     */
    private static final Pattern JOIN_STORE =
            Pattern.compile("(?:KSTREAM-(?:JOIN|OUTER)(?:THIS|OTHER)-\\d{10}|-(?:this|other)-join)-store-changelog$");

    /** Matches the changelogs of all other stores with generated names. None of these stores retains duplicates. */
    private static final Pattern GENERATED_STORE = Pattern.compile("STATE-STORE-\\d{10}-changelog$");

    /**
     * A size limit from this value on is not reported for a repartition topic. Only a long backlog reaches this size,
     * and {@link ExpiryRules} finds that case.
     */
    private static final long AMPLE_BYTES = 10_000_000_000L;

    /** The time that Kafka Streams adds by default to the retention of a window store's changelog. */
    private static final Duration ADDITIONAL_RETENTION = Duration.ofDays(1);

    private static final String NOT_NOTICED =
            "Running instances keep their local state, so the loss shows after the next restore, without an error.";

    private static final BrokerAnswer.Why UNKNOWN_STORE = BrokerAnswer.Why.of(
            Cause.UNCERTAIN,
            "These changelogs delete old records, which is only right for window stores. Topoxy does not know the kind of store.");

    private static final BrokerAnswer.Why UNKNOWN_TABLE = BrokerAnswer.Why.of(
            Cause.UNCERTAIN,
            "These topics delete old records, and fill tables without a changelog. That loses rows if `topology.optimization`"
                    + " restores the tables from them. Topoxy has seen no such restore, so the tables may just have no logging.");

    private final RiskInspection inspection;
    private final Set<String> losingWhenTrimmed = new HashSet<>();

    private CleanupRules(RiskInspection inspection) {
        this.inspection = inspection;
    }

    /** Returns whether a store needs the records that the broker has removed from the start of its changelog. */
    static boolean losesWhenTrimmed(RiskInspection inspection, String changelog) {
        return apply(inspection).losingWhenTrimmed.contains(changelog);
    }

    static CleanupRules apply(RiskInspection inspection) {
        CleanupRules rules = new CleanupRules(inspection);
        Map<String, CleanupPolicy> requested = inspection
                .need(inspection.requestedTopics(), Kind.CHANGELOG_NOT_COMPACTED, Kind.CHANGELOG_EXPIRES)
                .map(RequestedTopics::changelogs)
                .orElse(inspection.clients().createdChangelogs());
        for (String topic : inspection.changelogs()) {
            inspection
                    .settings(topic, Kind.CHANGELOG_NOT_COMPACTED, Kind.CHANGELOG_EXPIRES)
                    .filter(settings -> settings.cleanup().deletes())
                    .ifPresent(settings ->
                            rules.deletingChangelog(topic, settings, Optional.ofNullable(requested.get(topic))));
        }
        for (String topic : inspection.tableInputs()) {
            inspection
                    .settings(topic, Kind.TABLE_INPUT_EXPIRES)
                    .ifPresent(settings -> rules.tableInput(topic, settings.cleanup()));
        }
        for (String topic : inspection.repartitionTopics()) {
            inspection
                    .settings(topic, Kind.REPARTITION_COMPACTED, Kind.REPARTITION_EXPIRES)
                    .ifPresent(settings -> rules.repartitionTopic(topic, settings.cleanup()));
        }
        return rules;
    }

    /**
     * Checks a changelog whose policy includes {@code delete}. Kafka Streams asks for {@code compact} for a key-value
     * store, and for {@code compact,delete} with a retention time for a window store. For a window store that retains
     * duplicates, such as a store of a join, it asks for {@code delete}.
     */
    private void deletingChangelog(String topic, LogSettings settings, Optional<CleanupPolicy> requested) {
        CleanupPolicy actual = settings.cleanup();
        boolean isJoin = JOIN_STORE.matcher(topic).find();
        boolean hasRetentionOfWindows = requested
                .map(CleanupPolicy::retention)
                .orElse(actual.retention().filter(any -> settings.hasOwnRetention()))
                .filter(time -> time.compareTo(ADDITIONAL_RETENTION) >= 0)
                .isPresent();
        boolean mayRetainDuplicates = isJoin
                || (hasRetentionOfWindows && !GENERATED_STORE.matcher(topic).find());
        // A window store loses nothing without compaction, as long as the topic has the retention that the store has
        // asked for.
        boolean expiresAnyway = requested
                .filter(policy -> policy.compacts() && policy.retention().isPresent())
                .isPresent();
        // The settings alone do not prove a window store, because anybody can change them. Only a join store can be
        // recognized, by its name.
        boolean isOfWindows = hasRetentionOfWindows && isJoin;
        if (requested.map(policy -> policy.retention().isPresent()).orElse(isOfWindows)) {
            inspection.foundWindows();
        }
        if (!actual.compacts() && !mayRetainDuplicates && !expiresAnyway) {
            inspection.found(Risk.of(
                            Kind.CHANGELOG_NOT_COMPACTED,
                            "Changelog " + topic + " is not compacted",
                            FindingText.of(
                                            "The broker deletes its records " + RiskText.limits(actual)
                                                    + ", even the last one of a key. The store loses the keys that have not changed since.")
                                    .detail(NOT_NOTICED))
                    .fixedBy(unlimited(actual), topic)
                    .adding(FindingText.EMPTY.caution(Caution.COMPACTION)));
            losingWhenTrimmed.add(topic);
        } else if (requested.isPresent()
                ? keepsLess(actual, requested.get())
                : actual.retentionBytes().isPresent()) {
            changelogExpires(topic, actual, requested);
        } else if (requested.isEmpty() && !isOfWindows) {
            inspection.omit(
                    UNKNOWN_STORE,
                    List.of(topic),
                    actual.compacts() || isJoin ? Kind.CHANGELOG_EXPIRES : Kind.CHANGELOG_NOT_COMPACTED);
        }
    }

    private static boolean keepsLess(CleanupPolicy actual, CleanupPolicy requested) {
        return actual.retentionBytes().orElse(Long.MAX_VALUE)
                        < requested.retentionBytes().orElse(Long.MAX_VALUE)
                || expiresSooner(actual, requested);
    }

    private static boolean expiresSooner(CleanupPolicy actual, CleanupPolicy requested) {
        return actual.retention()
                .filter(kept -> requested.retention().stream().allMatch(asked -> kept.compareTo(asked) < 0))
                .isPresent();
    }

    private void changelogExpires(String topic, CleanupPolicy actual, Optional<CleanupPolicy> requested) {
        Optional<Duration> window = requested.flatMap(CleanupPolicy::retention);
        boolean byAge = requested.filter(asked -> expiresSooner(actual, asked)).isPresent();
        String need = byAge
                ? window.map(time -> "The store has asked for " + HumanReadable.duration(time)
                                + ", and loses its older windows.")
                        .orElse(
                                "The store needs the last record of each key for ever, and loses the keys that have not changed since.")
                : "The store loses its oldest entries when it outgrows that size.";
        LongerRetention anySize = LongerRetention.than(actual).anySize();
        LongerRetention fix = window.map(anySize::atLeast).orElse(requested.isPresent() ? unlimited(actual) : anySize);
        // If the topic also has a correct retention time, old records are deleted anyway. A higher log start offset
        // then does not prove that the size limit was reached.
        if (byAge || actual.retention().isEmpty()) {
            losingWhenTrimmed.add(topic);
        }
        inspection.found(Risk.of(
                        Kind.CHANGELOG_EXPIRES,
                        "Changelog " + topic + (byAge ? " keeps less than its store" : " is limited in size"),
                        FindingText.of("The broker deletes its records " + RiskText.limits(actual) + ". " + need)
                                .detail(NOT_NOTICED))
                .fixedBy(fix, topic));
    }

    private static LongerRetention unlimited(CleanupPolicy actual) {
        return LongerRetention.than(actual).anyAge().anySize();
    }

    private void tableInput(String topic, CleanupPolicy actual) {
        if (actual.deletes() && inspection.isGuessedTableInput(topic)) {
            inspection.omit(UNKNOWN_TABLE, List.of(topic), Kind.TABLE_INPUT_EXPIRES);
        } else if (actual.deletes()) {
            inspection.found(Risk.of(
                            Kind.TABLE_INPUT_EXPIRES,
                            "The only copy of a table expires in " + topic,
                            FindingText.of(
                                            "The table has no changelog, and is restored from this topic. The broker deletes its records "
                                                    + RiskText.limits(actual)
                                                    + ", so the table loses the keys that have not changed since.")
                                    .detail(NOT_NOTICED))
                    .fixedBy(unlimited(actual), topic));
        }
    }

    private void repartitionTopic(String topic, CleanupPolicy actual) {
        if (actual.compacts()) {
            inspection.found(Risk.of(
                            Kind.REPARTITION_COMPACTED,
                            "Repartition topic " + topic + " is compacted",
                            FindingText.of(
                                    "Whenever the application is behind, the broker may keep only the last of the unread records with the same"
                                            + " key. The others are never processed, and no error shows it."))
                    .fixedBy(LongerRetention.than(actual).everyRecord(), topic));
        } else if (actual.retention().isPresent() || actual.retentionBytes().orElse(Long.MAX_VALUE) < AMPLE_BYTES) {
            inspection.found(Risk.of(
                            Kind.REPARTITION_EXPIRES,
                            "Repartition topic " + topic + " has a limited retention",
                            FindingText.of("The broker deletes its records " + RiskText.limits(actual)
                                            + ", even if they are unread.")
                                    .detail(
                                            "Records keep their timestamps, so those of a replay can vanish as soon as they are written."
                                                    + " Kafka Streams deletes processed records itself."))
                    .fixedBy(unlimited(actual), topic));
        }
    }
}
