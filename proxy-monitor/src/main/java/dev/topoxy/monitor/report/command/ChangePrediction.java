package dev.topoxy.monitor.report.command;

import dev.topoxy.filters.support.LegalTopicNames;
import dev.topoxy.monitor.judge.impact.BrokerFacts;
import dev.topoxy.monitor.judge.impact.Confirmations;
import dev.topoxy.monitor.judge.impact.Deletion;
import dev.topoxy.monitor.judge.impact.GrowingTopic;
import dev.topoxy.monitor.judge.impact.Growth;
import dev.topoxy.monitor.judge.impact.GrowthPlan;
import dev.topoxy.monitor.judge.impact.Impact;
import dev.topoxy.monitor.judge.impact.TopicChange;
import dev.topoxy.monitor.judge.impact.TopicUser;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.Downstream;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.query.CleanupPolicy;
import dev.topoxy.monitor.observe.query.TopicQueries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Gathers the facts that decide what a change does to the users in a report. All methods block while the brokers respond. */
public record ChangePrediction(TopicReport report) {

    /** The topics of applications are read and queried in batches of about this size, which bounds the memory. */
    private static final int TOPICS_PER_BATCH = 1_000;

    /** Returns what the deletion of the topic would do, by the name of the user. */
    public SortedMap<String, Impact> ofDeletion() {
        boolean hasWriter =
                report.uses().values().stream().flatMap(List::stream).anyMatch(use -> use.role() == Role.OUTPUT);
        Optional<Boolean> createsTopics = report.brokers()
                .filter(any -> hasWriter)
                .flatMap(brokers -> brokers.topics().createsTopics().ofCluster());
        Deletion deletion = new Deletion(report.topic(), createsTopics);
        SortedMap<String, Impact> impacts = new TreeMap<>();
        for (String name : report.uses().keySet()) {
            TopicUser user = report.user(name, false);
            Impact impact = deletion.impactOn(user);
            impacts.put(name, isGone(user) ? impact.ifItStartsAgain() : impact);
        }
        return impacts;
    }

    /** Returns whether an application has stopped, and the brokers have deleted its group. Only its topology is left. */
    private boolean isGone(TopicUser user) {
        return report.atBrokers().gaps().isEmpty()
                && !report.atBrokers().groups().containsKey(user.name())
                && user.runningTasks().isEmpty()
                && !user.isChanging();
    }

    /** Returns the way to more partitions. */
    public GrowthPlan ofGrowth(TopicChange.AddPartitions change, Confirmations confirmed) {
        Growth growth = Growth.of(new GrowingTopic(
                report.topic(),
                change.count(),
                report.atBrokers().ends(),
                report.hasCompactedRecords().orElse(false)));
        Downstream downstream = new Downstream(report.directory(), report.forwarders());
        List<Growth.Needs> needs = new ArrayList<>();
        downstream.withState().forEach((name, input) -> needs.add(growth.needsOfDownstream(name, input)));
        List<TopicUser> batch = new ArrayList<>();
        int topics = 0;
        for (String name : report.uses().keySet()) {
            TopicUser user = report.user(name, downstream.feedsState(name));
            batch.add(user);
            topics += user.topics().uses().size();
            if (topics >= TOPICS_PER_BATCH || name.equals(report.uses().lastKey())) {
                BrokerFacts facts = report.brokers()
                        .map(brokers -> factsFor(batch, brokers.topics()))
                        .orElse(BrokerFacts.NONE);
                batch.forEach(each -> needs.add(growth.needsOf(each, facts)));
                batch.clear();
                topics = 0;
            }
        }
        return new GrowthPlan(growth, needs, report.gaps(change), confirmed);
    }

    private BrokerFacts factsFor(List<TopicUser> users, TopicQueries brokers) {
        Map<String, Integer> partitions =
                brokers.knownPartitionCounts(topicsOf(users, user -> BrokerFacts.related(user, report.topic())));
        Set<String> changelogs = existing(topicsOf(users, BrokerFacts::changelogs), partitions);
        Set<String> copied =
                existing(topicsOf(users, user -> BrokerFacts.inputAndCopy(user, report.topic())), partitions);
        Map<String, CleanupPolicy> cleanup = new HashMap<>();
        brokers.settings(changelogs).values().forEach((topic, settings) -> cleanup.put(topic, settings.cleanup()));
        return new BrokerFacts(
                partitions,
                cleanup,
                brokers.configs(copied).values(),
                brokers.replicas(copied).values());
    }

    private static Set<String> topicsOf(List<TopicUser> users, Function<TopicUser, Stream<String>> topics) {
        return users.stream().flatMap(topics).filter(LegalTopicNames::isLegal).collect(Collectors.toSet());
    }

    private static Set<String> existing(Set<String> topics, Map<String, Integer> partitions) {
        return topics.stream()
                .filter(topic -> partitions.getOrDefault(topic, 0) > 0)
                .collect(Collectors.toSet());
    }

    /** Returns whether the topic still has each record that was written to it, if the brokers show that. */
    public Optional<Boolean> hasAllRecords() {
        Set<TopicPartition> partitions = IntStream.range(0, report.partitions().orElse(0))
                .mapToObj(number -> new TopicPartition(report.topic(), number))
                .collect(Collectors.toSet());
        Map<TopicPartition, Long> starts = report.brokers()
                .map(brokers ->
                        brokers.offsets(partitions, BrokerQueries.Bound.START).values())
                .orElse(Map.of());
        if (starts.values().stream().anyMatch(start -> start > 0)) {
            return Optional.of(false);
        }
        // Compaction removes records without moving the start of a partition.
        return report.hasCompactedRecords()
                .filter(any -> !starts.isEmpty() && starts.size() == partitions.size())
                .map(isCompacted -> !isCompacted);
    }
}
