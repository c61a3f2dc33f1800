package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.judge.diagnosis.Caution;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import dev.topoxy.monitor.observe.query.LogSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the internal topics that the running version of an application no longer uses.
 *
 * <p>A name such as {@code orders-eu-totals-changelog} does not show where the application id ends, or who has created the
 * topic. So a topic with a name that a developer has chosen is only reported if an earlier topology had it, or if Kafka
 * Streams has created it and no group has a longer id that fits the name.
 *
 * <p>Nothing at the brokers names the changelogs of a classic application, so those of one that uses no proxy are not
 * checked. That a changelog has stopped growing proves nothing: so does that of a store which remembers each key once.
 */
final class UnusedTopicRules {

    /** Matches the part of a topic name that Kafka Streams has generated, which follows the application id. */
    private static final Pattern GENERATED = Pattern.compile("-(?:KSTREAM|KTABLE|COGROUPKSTREAM)-[A-Z-]+\\d{10}");

    private static final BrokerAnswer.Why ONLY_NAMED_ALIKE = BrokerAnswer.Why.of(
            UncheckedRisks.Cause.UNCERTAIN,
            "Only their names suggest that an earlier version has left these topics. They may be outputs, or belong to others.");

    private static final BrokerAnswer.Why CLASSIC = BrokerAnswer.Why.of(
            UncheckedRisks.Cause.NOT_PROXIED,
            "With the classic protocol, the brokers do not know which changelogs the running version uses.");

    private UnusedTopicRules() {}

    /**
     * Returns whether exactly one version of the application runs, and the repartition topics of that version are
     * known.
     */
    static boolean runsKnownVersion(RiskInspection inspection) {
        Application application = inspection.application();
        return application.hasLiveMembers()
                && application.deployment().isEmpty()
                && application.topology().subscriptions().isEmpty()
                && (inspection.hasStreamsProtocol()
                        ? inspection.requestedTopics().value().isPresent()
                        : application.partialTopology().isPresent());
    }

    /** Returns the topics that an application uses, and whose names look like internal topics of another application. */
    static Stream<String> borrowedTopics(RiskInspection inspection) {
        Application application = inspection.application();
        return inspection.topics().uses().stream()
                .filter(use -> !use.role().isOfEarlierVersion())
                .map(Use::topic)
                .filter(topic -> InternalTopics.mayBelongToApplication(topic) && !application.isInternal(topic));
    }

    /** Returns the unused topics whose settings and owner the brokers have to be asked for. */
    static List<String> inDoubt(RiskInspection inspection) {
        return candidates(inspection).stream()
                .filter(topic -> !isProven(inspection, topic))
                .toList();
    }

    static void apply(RiskInspection inspection, Set<String> borrowed) {
        if (!runsKnownVersion(inspection)) {
            return;
        }
        inspection.need(
                inspection.facts().topicsWithPrefix(inspection.application().name()), Kind.UNUSED_TOPICS);
        List<String> unused = candidates(inspection).stream()
                .filter(topic -> !borrowed.contains(topic))
                .filter(topic -> isProven(inspection, topic) || isOwn(inspection, topic))
                .toList();
        if (!unused.isEmpty()) {
            report(inspection, unused);
        }
        if (!inspection.guessedChangelogs().isEmpty()) {
            inspection.omit(CLASSIC, inspection.guessedChangelogs(), Kind.UNUSED_TOPICS);
        }
    }

    private static void report(RiskInspection inspection, List<String> topics) {
        Application application = inspection.application();
        String size = inspection
                .facts()
                .sizes(application.name())
                .value()
                .map(all -> RiskText.bytes(StorageRules.sum(all, topics)) + " in each replica")
                .orElse("disk space");
        Risk risk = Risk.of(
                        Kind.UNUSED_TOPICS,
                        "The running version does not use " + RiskText.topics(topics),
                        FindingText.of("Kafka Streams never deletes the internal topics of earlier versions.")
                                .evidence("They take " + size + ".")
                                .caution(Caution.NEEDED_FOR_ROLLBACK)
                                .nextStep(
                                        "Run the command twice to see whether anybody still writes, and see docs/risks.md#delete-a-topic.")
                                .detail(RiskText.forEach(topics)))
                .in(topics)
                .withCommand(ShellCommand.SHOW_END_OFFSETS, topics.get(0));
        inspection.found(risk, topic -> !wasInTopology(inspection, topic));
    }

    private static boolean wasInTopology(RiskInspection inspection, String topic) {
        return inspection.topics().usesOf(topic).stream()
                .anyMatch(use -> use.role() == Role.LEFTOVER && use.source() == Source.DESCRIBED);
    }

    /** Returns the topics with the application's prefix that it does not use, and that may be its own. Sorted. */
    private static List<String> candidates(RiskInspection inspection) {
        ApplicationTopics topics = inspection.topics();
        Set<String> used = topics.uses().stream()
                .filter(use -> use.role() != Role.LEFTOVER)
                .map(Use::topic)
                .collect(Collectors.toSet());
        Application application = inspection.application();
        return inspection.facts().topicsWithPrefix(application.name()).value().stream()
                .flatMap(Set::stream)
                .filter(topic -> !used.contains(topic))
                .filter(topic -> idBeforeGeneratedName(topic).stream().allMatch(application.name()::equals)
                        || wasInTopology(inspection, topic))
                .filter(topic -> topics.hasAllChangelogs() || !InternalTopics.isChangelog(topics.application(), topic))
                .sorted()
                .toList();
    }

    private static Optional<String> idBeforeGeneratedName(String topic) {
        Matcher generated = GENERATED.matcher(topic);
        return generated.find() ? Optional.of(topic.substring(0, generated.start())) : Optional.empty();
    }

    private static boolean isProven(RiskInspection inspection, String topic) {
        return wasInTopology(inspection, topic) || idBeforeGeneratedName(topic).isPresent();
    }

    /** Returns whether the brokers show that a topic is the application's. Lists it as not checked if they leave doubt. */
    private static boolean isOwn(RiskInspection inspection, String topic) {
        Optional<BrokerAnswers.Owner> owner =
                inspection.need(inspection.facts().owner(topic), List.of(topic), Kind.UNUSED_TOPICS);
        if (owner.filter(known -> known.groupId().length()
                        <= inspection.application().name().length())
                .isEmpty()) {
            return false;
        }
        boolean isOwn = owner.get().seesAllGroups()
                && inspection
                        .facts()
                        .settings(topic)
                        .value()
                        .filter(LogSettings::hasOwnTimestampType)
                        .isPresent();
        if (!isOwn) {
            inspection.omit(ONLY_NAMED_ALIKE, List.of(topic), Kind.UNUSED_TOPICS);
        }
        return isOwn;
    }
}
