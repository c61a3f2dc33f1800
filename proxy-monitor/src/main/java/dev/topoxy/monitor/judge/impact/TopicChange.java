package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.LOSES_STATE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.STOPS;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A change of a topic that somebody plans. An application is only called fine if its topology proves that. */
public sealed interface TopicChange {

    /**
     * What the brokers say about the topics.
     *
     * @param partitions as {@link dev.topoxy.filters.topology.layout.TaskLayout#of} expects them
     * @param hasCompactedRecords whether the topic that changes is compacted, and has been written
     * @param createsTopics whether any broker has {@code auto.create.topics.enable}; empty if that is unknown
     */
    record BrokerFacts(Map<String, Integer> partitions, boolean hasCompactedRecords, Optional<Boolean> createsTopics) {}

    String topic();

    /** Returns the topics whose partition counts {@link #impactOn} needs. */
    Stream<String> needsPartitionsOf(TopicUser user);

    /** Returns what the change does to one use that is more than a guess. */
    Impact impactOn(Use use, TopicUser user, BrokerFacts facts);

    /** Returns the worst that the change does to any of an application's uses of the topic. */
    default Impact impactOn(TopicUser user, BrokerFacts facts, Set<Condition.Name> confirmed) {
        Impact worst = Impact.together(user.topics().usesOf(topic()).stream()
                .map(use -> use.source() == Source.GUESSED
                        ? UNKNOWN.because("Only a name links it to the topic. Look for the topic in its code.")
                        : impactOn(use, user, facts))
                .toList());
        return worst.outcome() == FINE && user.isChanging()
                ? UNKNOWN.because("Another version may run or wait to run, and use the topic differently.")
                : worst.given(confirmed);
    }

    /** Returns the impact on a group that has offsets in the topic, or once used it as an internal topic. */
    private static Impact ofFormerUse(TopicUser user, String reasonIfUnused) {
        return user.topology().filter(known -> !known.flow().hasPattern()).isPresent()
                        && !user.runningTasks().isEmpty()
                ? FINE.because(reasonIfUnused)
                : UNKNOWN.because("It has used the topic, and no running topology shows whether it still does.");
    }

    /** Raises the number of partitions to {@code count}. If the topic has that many, the change counts as made. */
    record AddPartitions(String topic, int count) implements TopicChange {

        /** What the change does to a compacted topic, whoever writes it. */
        public static final String COMPACTED = "The topic is compacted. A key that moves keeps its old value in its old"
                + " partition for good, and a reader from the beginning may take that value for the latest.";

        @Override
        public Stream<String> needsPartitionsOf(TopicUser user) {
            Stream<String> used = user.topics().uses().stream()
                    .filter(use -> use.role().isRead() || use.role().isInternal())
                    .map(Use::topic);
            // A forecast also needs to know that the changelog of a store does not exist.
            Stream<String> changelogs = user.topology().stream()
                    .flatMap(known -> known.topics().stream())
                    .filter(name -> InternalTopics.isChangelog(user.name(), name));
            return Stream.of(Stream.of(topic), used, changelogs).flatMap(topics -> topics);
        }

        @Override
        public Impact impactOn(Use use, TopicUser user, BrokerFacts facts) {
            if (facts.partitions().getOrDefault(topic, 0) == count) {
                return afterChange(use, user, facts);
            }
            return switch (use.role()) {
                case INPUT, PATTERN_INPUT ->
                    user.topology()
                            .map(known -> new InputGrowth(user, known, facts.partitions(), this).impact())
                            .orElseGet(new NewPartitions(user)::onUnknownCode);
                case GLOBAL_INPUT ->
                    WRONG_RESULTS.because("Its global store misses the records in the new partitions until it restarts."
                            + " A restore may then let an old value replace a new one.");
                case TABLE_INPUT ->
                    WRONG_RESULTS.because("Keys move to other tasks, away from their rows in a table that is restored"
                            + " from this topic.");
                case OUTPUT ->
                    facts.hasCompactedRecords()
                            ? WRONG_RESULTS.because(COMPACTED)
                            : FINE.because("It only writes the topic. Its keys move to other partitions.");
                case FORMER_OUTPUT ->
                    facts.hasCompactedRecords()
                            ? WRONG_RESULTS.because(COMPACTED)
                            : FINE.because("It has only written the topic, in an earlier version.");
                case REPARTITION, CHANGELOG ->
                    STOPS.because("Kafka Streams rejects an internal topic with another number of partitions than it"
                            + " expects, at the latest in the next rebalance.");
                case LEFTOVER, OFFSETS ->
                    user.topology().isEmpty() && use.role() == Role.OFFSETS
                            ? new NewPartitions(user).onUnknownCode()
                            : ofFormerUse(user, "The running version does not use the topic.");
            };
        }

        /** Returns what the change has done to one use, if the topic has all its partitions already. */
        private Impact afterChange(Use use, TopicUser user, BrokerFacts facts) {
            return switch (use.role()) {
                case INPUT, PATTERN_INPUT, TABLE_INPUT ->
                    user.topology()
                            .map(known -> new InputGrowth(user, known, facts.partitions(), this).impact())
                            .orElseGet(new NewPartitions(user)::afterChangeOfUnknownCode);
                case GLOBAL_INPUT ->
                    UNKNOWN.because(
                            "Its global store only reads the partitions that existed when its instance started.");
                case OUTPUT, FORMER_OUTPUT -> FINE.because("It only writes the topic.");
                case REPARTITION, CHANGELOG ->
                    UNKNOWN.because("The topic is internal, and must keep the partitions with which it was created.");
                case LEFTOVER, OFFSETS ->
                    user.topology().isEmpty() && use.role() == Role.OFFSETS
                            ? new NewPartitions(user).afterChangeOfUnknownCode()
                            : ofFormerUse(user, "The running version does not use the topic.");
            };
        }
    }

    /** Deletes the topic. */
    record Delete(String topic) implements TopicChange {

        @Override
        public Stream<String> needsPartitionsOf(TopicUser user) {
            return Stream.empty();
        }

        @Override
        public Impact impactOn(Use use, TopicUser user, BrokerFacts facts) {
            return switch (use.role()) {
                case INPUT ->
                    STOPS.because(
                            user.topology().isEmpty()
                                    ? "It reads the topic, and gets no more records from it."
                                    : "Kafka Streams does not run while an input topic is missing."
                                            + (user.topics().isDescribed() ? "" : " A pattern would be an exception."));
                case PATTERN_INPUT ->
                    UNKNOWN.because("It reads the topic through a pattern, and misses the records that it has not read."
                            + " It may stop if no other topic matches, or if it then has fewer tasks.");
                case GLOBAL_INPUT ->
                    STOPS.because(
                            "Its global store gets no more records, and no instance can start without the topic.");
                case TABLE_INPUT -> LOSES_STATE.because("The topic is the only backup of one of its tables.");
                case OUTPUT -> onWriter(facts);
                case FORMER_OUTPUT ->
                    UNKNOWN.because("An earlier version wrote the topic, and a rollback would need it. Any version can"
                            + " write a topic that its topology does not name, such as a dead-letter topic.");
                case CHANGELOG ->
                    LOSES_STATE.because("The topic is the only backup of its store "
                            + InternalTopics.store(user.name(), topic) + ". A task that moves starts empty.");
                case REPARTITION ->
                    WRONG_RESULTS.because("The records that wait in this repartition topic are lost, and it may stop.");
                case LEFTOVER, OFFSETS ->
                    ofFormerUse(user, "The running version does not use the topic. A rollback would need it.");
            };
        }

        private static Impact onWriter(BrokerFacts facts) {
            if (facts.createsTopics().isEmpty()) {
                return UNKNOWN.because(
                        "It blocks when it next writes the topic, unless the brokers create missing topics."
                                + " To let Topoxy see that, allow its user DESCRIBE_CONFIGS on the cluster.");
            }
            return facts.createsTopics().get()
                    ? UNKNOWN.because(
                            "It runs on if its principal may create the topic: the brokers then create it again,"
                                    + " empty and with their default partitions and settings. Otherwise it blocks.")
                    : STOPS.because(
                            "It blocks when it next writes the topic, because the brokers create no missing topics.");
        }
    }
}
