package dev.topoxy.monitor.judge.risk;

import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.judge.diagnosis.Caution;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.traffic.TopicUse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds risks in the data that a Streams application keeps in Kafka: changelogs so large that a failover without
 * standby tasks takes long, and internal topics that the running version no longer uses.
 */
final class StorageRules {

    /**
     * The restore speed to assume if none was measured. Few instances restore faster, so the estimated time tends to be
     * too short.
     */
    private static final double ASSUMED_BYTES_PER_SECOND = 50e6;

    /**
     * Matches the rest of a topic name after the application id and a hyphen, if Kafka Streams has generated the name.
     */
    private static final Pattern GENERATED = Pattern.compile("(?:KSTREAM|KTABLE|COGROUPKSTREAM)-[A-Z-]+\\d{10}.*");

    /**
     * Matches the rest of a topic name that the developer has chosen. A further hyphen is excluded, because the topic
     * could then belong to a longer application id.
     */
    private static final Pattern NAMED = Pattern.compile("[^-]+-(?:changelog|repartition)");

    private static final BrokerAnswer.Why ONLY_NAMED_ALIKE = BrokerAnswer.Why.of(
            UncheckedRisks.Cause.UNCERTAIN,
            "Only their names suggest that an earlier version has left these topics. They may be outputs, or belong to others.");

    private StorageRules() {}

    static void failover(RiskInspection inspection) {
        Application application = inspection.application();
        List<Member> members = application.membership().members();
        if (inspection.roles().changelogs().isEmpty()
                || !application.hasLiveMembers()
                || members.stream()
                        .anyMatch(member -> member.tasks()
                                .filter(tasks -> tasks.standby().isEmpty())
                                .isEmpty())) {
            return;
        }
        Map<String, Long> sizes = inspection
                .need(inspection.facts().sizes(application.name()), Kind.SLOW_FAILOVER)
                .orElse(Map.of());
        int instances = Math.max(
                application.instances().count(),
                application.membership().processes().orElse(1));
        double bytes = sum(sizes, inspection.roles().changelogs()) / instances;
        Optional<Double> measured = inspection.clients().lastRestore().map(ClientSettings.Restore::bytesPerSecond);
        double rate = measured.orElse(ASSUMED_BYTES_PER_SECOND);
        Duration restore = Duration.ofSeconds((int) (bytes / rate));
        if (DiagnosisTimeouts.FAILOVER.isOverAfter(restore)) {
            inspection.found(Risk.of(
                            Kind.SLOW_FAILOVER,
                            "A failover would take about " + HumanReadable.duration(restore),
                            FindingText.of(
                                            "No instance has standby tasks. When one fails, its tasks produce no output until another has restored about "
                                                    + RiskText.bytes(bytes) + ".")
                                    .detail((measured.isPresent()
                                                    ? "The last restore read "
                                                    : "Topoxy has seen no restore, and assumes ")
                                            + RiskText.bytes(rate) + " per second.")
                                    .nextStep("Run two instances or more with "
                                            + (inspection.hasStreamsProtocol()
                                                    ? "the group setting streams.num.standby.replicas=1."
                                                    : "num.standby.replicas=1.")))
                    .in(List.copyOf(inspection.roles().changelogs())));
        }
    }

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
                        : TopicRoles.topologyOf(application).isPresent());
    }

    /**
     * Returns the topics that an application reads or writes, and whose names look like internal topics of another
     * application.
     */
    static Stream<String> borrowedTopics(Application application) {
        return Stream.concat(
                        application.topicUse().uses().stream().map(TopicUse.Use::topic),
                        application.offsets().topics().stream())
                .filter(topic -> (topic.endsWith("-changelog") || InternalTopics.looksInternal(topic))
                        && !application.isInternal(topic));
    }

    static void unusedTopics(RiskInspection inspection, Set<String> borrowed) {
        if (!runsKnownVersion(inspection)) {
            return;
        }
        String name = inspection.application().name();
        List<String> unused = new ArrayList<>();
        for (String topic : new TreeSet<>(inspection
                .need(inspection.facts().topicsWithPrefix(name), Kind.UNUSED_TOPICS)
                .orElse(Set.of()))) {
            if (borrowed.contains(topic) || !isUnused(inspection, topic)) {
                continue;
            }
            String suffix = topic.substring(name.length() + 1);
            if (wasInTopology(inspection.application(), topic)
                    || GENERATED.matcher(suffix).matches()) {
                unused.add(topic);
            } else if (NAMED.matcher(suffix).matches()) {
                inspection.omit(ONLY_NAMED_ALIKE, List.of(topic), Kind.UNUSED_TOPICS);
            }
        }
        if (unused.isEmpty()) {
            return;
        }
        Optional<Map<String, Long>> sizes = inspection.facts().sizes(name).value();
        String size = sizes.map(all -> RiskText.bytes(sum(all, unused)) + " in each replica")
                .orElse("disk space");
        Risk risk = Risk.of(
                        Kind.UNUSED_TOPICS,
                        "The running version does not use " + RiskText.topics(unused),
                        FindingText.of("Kafka Streams never deletes the internal topics of earlier versions. They take "
                                        + size + ".")
                                .caution(Caution.NEEDED_FOR_ROLLBACK)
                                .nextStep(
                                        "Run the command twice to see whether anybody still writes, and see docs/risks.md#delete-a-topic.")
                                .detail(RiskText.forEach(unused)))
                .in(unused)
                .withCommand(ShellCommand.SHOW_END_OFFSETS, unused.get(0));
        inspection.found(risk.goingByName(topic -> !wasInTopology(inspection.application(), topic)));
    }

    private static boolean wasInTopology(Application application, String topic) {
        return application.topology().replaced().stream()
                .anyMatch(old -> old.changelogs().contains(topic)
                        || old.repartitionTopics().contains(topic));
    }

    private static boolean isUnused(RiskInspection inspection, String topic) {
        Application application = inspection.application();
        TopicRoles roles = inspection.roles();
        // The application may also read or write a topic with such a name as an ordinary one.
        Instant since = application.topology().replaced().isPresent()
                ? application.topology().since()
                : Instant.MIN;
        boolean isUsed = application.topicUse().uses().stream()
                .anyMatch(use -> use.topic().equals(topic) && use.last().isAfter(since));
        boolean isInTopology = application.topology().topology().stream()
                .flatMap(known ->
                        Stream.of(known.inputs(), known.outputs(), known.changelogs(), known.repartitionTopics()))
                .anyMatch(names -> names.contains(topic));
        boolean isRead = application.discovered().stream()
                .anyMatch(group -> group.topics().contains(topic));
        return !(isUsed || isInTopology || isRead)
                && !roles.written().contains(topic)
                && (roles.complete() || !InternalTopics.isChangelog(application.name(), topic));
    }

    private static double sum(Map<String, Long> sizes, Collection<String> topics) {
        return topics.stream()
                .mapToDouble(topic -> sizes.getOrDefault(topic, 0L))
                .sum();
    }
}
