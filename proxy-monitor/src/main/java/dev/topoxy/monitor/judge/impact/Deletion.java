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
import java.util.Optional;

/**
 * Predicts what the deletion of a topic does. An application is only called fine if its topology proves that.
 *
 * @param createsTopics whether any broker has {@code auto.create.topics.enable}; empty if that is unknown
 */
public record Deletion(String topic, Optional<Boolean> createsTopics) {

    /** Returns the worst that the deletion does to any of an application's uses of the topic. */
    public Impact impactOn(TopicUser user) {
        Impact worst = Impact.together(user.topics().usesOf(topic).stream()
                .map(use -> use.source() == Source.GUESSED && use.role() != Role.TABLE_INPUT
                        ? UNKNOWN.because("Only a name links it to the topic. Look for the topic in its code.")
                        : impactOn(use, user))
                .toList());
        return worst.outcome() == FINE && user.isChanging()
                ? UNKNOWN.because("Another version may run or wait to run, and use the topic differently.")
                : worst;
    }

    private Impact impactOn(Use use, TopicUser user) {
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
                STOPS.because("Its global store gets no more records, and no instance can start without the topic.");
            case TABLE_INPUT ->
                use.source() == Source.GUESSED
                        ? STOPS.because("One of its tables has no changelog, so the topic may be its only backup.")
                        : LOSES_STATE.because("The topic is the only backup of one of its tables.");
            case OUTPUT -> onWriter();
            case FORMER_OUTPUT ->
                UNKNOWN.because("An earlier version wrote the topic, and a rollback would need it. Any version can"
                        + " write a topic that its topology does not name, such as a dead-letter topic.");
            case CHANGELOG ->
                LOSES_STATE.because("The topic is the only backup of its store "
                        + InternalTopics.store(user.name(), topic) + ". A task that moves starts empty.");
            case REPARTITION ->
                WRONG_RESULTS.because("The records that wait in this repartition topic are lost, and it may stop.");
            case LEFTOVER, OFFSETS ->
                user.showsAllInputs()
                        ? FINE.because("The running version does not use the topic. A rollback would need it.")
                        : UNKNOWN.because(
                                "It has used the topic, and no running topology shows whether it still does.");
        };
    }

    private Impact onWriter() {
        if (createsTopics.isEmpty()) {
            return UNKNOWN.because("It blocks when it next writes the topic, unless the brokers create missing topics."
                    + " To let Topoxy see that, allow its user DESCRIBE_CONFIGS on the cluster.");
        }
        return createsTopics.get()
                ? UNKNOWN.because("It runs on if its principal may create the topic: the brokers then create it again,"
                        + " empty and with their default partitions and settings. Otherwise it blocks.")
                : STOPS.because(
                        "It blocks when it next writes the topic, because the brokers create no missing topics.");
    }
}
