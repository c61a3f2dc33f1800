package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.judge.diagnosis.Caution;
import dev.topoxy.monitor.judge.diagnosis.FindingText;
import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import dev.topoxy.monitor.observe.query.LogSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the replication settings with which the failure of a single broker can lose records that an application has
 * written.
 */
final class ReplicationRules {

    /**
     * A smaller cluster cannot lose a broker and still write two copies. It is taken for a development cluster, and is
     * not checked.
     */
    static final int MIN_BROKERS = 3;

    private static final BrokerAnswer.Why HIDDEN =
            BrokerAnswer.Why.of(Cause.UNANSWERED, "The brokers do not show how they replicate these topics.");

    private static final String EFFECT = "State and output then lack these records, also with exactly-once processing.";

    private ReplicationRules() {}

    static void apply(RiskInspection inspection) {
        Optional<Integer> brokers = inspection.need(
                inspection.facts().brokers(),
                Kind.SINGLE_REPLICA,
                Kind.MIN_INSYNC_REPLICAS,
                Kind.UNCLEAN_ELECTION,
                Kind.WEAK_ACKS);
        if (brokers.orElse(0) >= MIN_BROKERS) {
            topics(inspection);
            Optional<ClientSettings.Acks> acks = inspection.clients().acks();
            acks.filter(ClientSettings.Acks::isWeak).ifPresent(weak -> inspection.found(weakAcks(weak)));
        }
    }

    private static void topics(RiskInspection inspection) {
        List<String> single = new ArrayList<>();
        List<String> oneInSync = new ArrayList<>();
        List<String> unclean = new ArrayList<>();
        int fewestReplicas = Integer.MAX_VALUE;
        for (String topic : inspection.written()) {
            Optional<Integer> replicas =
                    inspection.need(inspection.facts().replicas(topic), List.of(topic), Kind.SINGLE_REPLICA);
            if (replicas.equals(Optional.of(1))) {
                single.add(topic);
                continue;
            }
            Optional<LogSettings> settings =
                    inspection.settings(topic, Kind.MIN_INSYNC_REPLICAS, Kind.UNCLEAN_ELECTION);
            if (shown(inspection, topic, settings, LogSettings::minInSyncReplicas, Kind.MIN_INSYNC_REPLICAS)
                    .equals(Optional.of(1))) {
                oneInSync.add(topic);
                fewestReplicas = Math.min(fewestReplicas, replicas.orElse(0));
            }
            if (shown(inspection, topic, settings, LogSettings::uncleanElections, Kind.UNCLEAN_ELECTION)
                    .orElse(false)) {
                unclean.add(topic);
            }
        }
        if (!single.isEmpty()) {
            inspection.found(singleReplica(single));
        }
        if (!oneInSync.isEmpty()) {
            inspection.found(oneInSync(oneInSync, fewestReplicas));
        }
        if (!unclean.isEmpty()) {
            inspection.found(unclean(unclean));
        }
    }

    private static <T> Optional<T> shown(
            RiskInspection inspection,
            String topic,
            Optional<LogSettings> settings,
            Function<LogSettings, Optional<T>> setting,
            Kind kind) {
        Optional<T> value = settings.flatMap(setting);
        if (settings.isPresent() && value.isEmpty()) {
            inspection.omit(HIDDEN, List.of(topic), kind);
        }
        return value;
    }

    private static Risk singleReplica(List<String> topics) {
        return inTopics(
                Kind.SINGLE_REPLICA,
                "Only one replica of ",
                topics,
                FindingText.of("When a broker loses its disk, all records of its partitions are gone.")
                        .detail(EFFECT)
                        .nextStep(
                                "Add replicas by reassigning its partitions, and set replication.factor=3 in the application for"
                                        + " future topics."));
    }

    private static Risk oneInSync(List<String> topics, int replicas) {
        return inTopics(
                Kind.MIN_INSYNC_REPLICAS,
                "min.insync.replicas is 1 for ",
                topics,
                FindingText.of(
                                "While its followers are down or behind, a leader acknowledges records that only it has. They are gone if it"
                                        + " then loses its disk.")
                        .detail(EFFECT)
                        .then(
                                replicas < MIN_BROKERS
                                        ? FindingText.EMPTY.caution(Caution.TOO_FEW_REPLICAS)
                                        : FindingText.EMPTY
                                                .nextStep("Set it to 2 if the command shows three replicas in sync.")
                                                .caution(Caution.TWO_REPLICAS_DOWN)));
    }

    private static Risk unclean(List<String> topics) {
        return inTopics(
                Kind.UNCLEAN_ELECTION,
                "Unclean leader elections are allowed for ",
                topics,
                FindingText.of(
                                "When the last replica that is in sync fails, one that is behind becomes the leader, and drops the records that"
                                        + " it lacks.")
                        .detail(EFFECT)
                        .nextStep(
                                "With unclean.leader.election.enable=false, the partition is offline instead, until that replica returns."));
    }

    private static Risk inTopics(Kind kind, String startOfTitle, List<String> topics, FindingText text) {
        return Risk.of(kind, startOfTitle + RiskText.topics(topics), text.detail(RiskText.forEach(topics)))
                .in(topics)
                .withCommand(ShellCommand.DESCRIBE_TOPIC, topics.get(0));
    }

    private static Risk weakAcks(ClientSettings.Acks acks) {
        return Risk.of(
                Kind.WEAK_ACKS,
                "The producer writes with acks=" + acks.value(),
                FindingText.of(
                                "The application commits its input before followers have its output and state changes. They are gone if the"
                                        + " leader fails at that moment.")
                        .nextStep("Set producer.acks=all in the application, which is the default from Kafka 3.0."));
    }
}
