package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import dev.topoxy.monitor.judge.impact.Step.Status;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.GroupType;

/**
 * Finds what one user of a topic needs on the way to more partitions. The steps follow from the facts of the moment, so
 * a step that has changed the topology is replaced by those for the new topology.
 *
 * <p>Some conditions can be avoided. As long as one of those is not confirmed, the steps go around it: a {@link Detour}
 * replaces {@code fixed_partitions}, a pause of the producers {@code late_records}, and catching up {@code any_order}.
 */
public final class UserSteps {

    /**
     * The result for one user.
     *
     * @param obstacle why there is no safe way, as sentences
     * @param pause the topics whose producers must stop while the partitions are added
     * @param getsRecords whether the user has seen records arrive in the last seconds
     */
    public record Needs(
            String application, List<Step> steps, Optional<String> obstacle, Set<String> pause, boolean getsRecords) {}

    private final TopicUser user;
    private final GrowingTopic topic;
    private final TopicChange.BrokerFacts facts;
    private final Set<Name> confirmed;

    private final List<Step> steps = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();
    private final Set<String> pause = new TreeSet<>();

    private UserSteps(TopicUser user, GrowingTopic topic, TopicChange.BrokerFacts facts, Set<Name> confirmed) {
        this.user = user;
        this.topic = topic;
        this.facts = facts;
        this.confirmed = confirmed;
    }

    public static Needs of(TopicUser user, GrowingTopic topic, TopicChange.BrokerFacts facts, Set<Name> confirmed) {
        UserSteps found = new UserSteps(user, topic, facts, confirmed);
        user.topics().usesOf(topic.name()).forEach(found::add);
        return new Needs(
                user.name(),
                found.steps.stream()
                        .distinct()
                        .map(step -> step.forApplication(user.name()))
                        .toList(),
                found.obstacles.stream().findFirst(),
                found.pause,
                user.reading().getsRecords());
    }

    private void add(Use use) {
        boolean reads = use.role().isRead()
                || (use.role() == Role.TABLE_INPUT && topic.hasGrown())
                || (use.role() == Role.OFFSETS && user.topology().isEmpty());
        if (use.source() == Source.GUESSED || (user.isChanging() && !reads)) {
            addOpenQuestion();
        } else if (use.role() == Role.GLOBAL_INPUT) {
            addGlobalTable();
        } else if (reads && user.topology().isEmpty()) {
            addUnknownCode();
        } else if (reads) {
            addInput(new InputGrowth(user, user.topology().orElseThrow(), facts.partitions(), change()));
        } else {
            Impact impact = change().impactOn(use, user, facts);
            if (impact.outcome().breaks()) {
                obstacles.add(impact.reason());
            } else if (impact.outcome() == Impact.Outcome.UNKNOWN && !use.role().isInternal()) {
                addOpenQuestion();
            }
        }
    }

    private TopicChange.AddPartitions change() {
        return new TopicChange.AddPartitions(topic.name(), topic.target());
    }

    private void addOpenQuestion() {
        steps.add(Step.of(
                Kind.FIND_USERS,
                Status.NOT_VISIBLE,
                "Check in its code that it does not read the topic. If it does, let it run through Topoxy, and ask"
                        + " again."));
    }

    /** A global store has no tasks that a detour could keep, and only finds new partitions when its instance starts. */
    private void addGlobalTable() {
        if (topic.isWritten() && !topic.hasGrown()) {
            obstacles.add("Its global store restores one partition after another, so a key's old value can replace the"
                    + " value in its new partition.");
            return;
        }
        pause.add(topic.name());
        steps.add(Step.of(
                Kind.FIND_PARTITIONS,
                Status.NOT_VISIBLE,
                "Restart all its instances, because a global store only finds new partitions when it starts."));
    }

    private void addUnknownCode() {
        confirm(
                Name.STATELESS,
                "Check that it keeps no state for the topic's keys. If it is a Streams application, publish its"
                        + " topology instead. For other state, Topoxy knows no safe way.",
                List.of());
        addReader(List.of());
    }

    private void addInput(InputGrowth growth) {
        boolean isKnown = growth.topology().isDescribed() && !user.isChanging();
        if (!isKnown || user.protocols().contains(GroupType.CLASSIC)) {
            addDescription(isKnown, growth.topology().isDescribed());
        }
        List<String> stores = List.of();
        if (isKnown) {
            StateSteps state = new StateSteps(user, growth, topic, confirmed);
            steps.addAll(state.steps());
            state.obstacle().ifPresent(obstacles::add);
            stores = state.storesBehindTopics();
            if (!stores.isEmpty() && !confirmed.contains(Name.LATE_RECORDS)) {
                pause.addAll(growth.joinedInputs());
            }
        }
        addReader(stores);
    }

    private void addDescription(boolean isKnown, boolean isDescribed) {
        boolean pushes = isDescribed && !user.protocols().contains(GroupType.CLASSIC);
        String publish = "Write the running version's `topology.describe()` to topology.txt, and publish it.";
        String text = isKnown
                ? "Publish its topology."
                : (user.isChanging() ? "Wait until only one version runs, and no other waits. " : "")
                        + (pushes ? "" : publish + " ") + "The further steps depend on the topology.";
        steps.add(Step.of(Kind.DESCRIBE, Status.doneIf(isKnown), text)
                .withCommand(pushes ? Optional.empty() : StepCommands.publish(user.name())));
    }

    /** Adds the steps of any reader. {@code stores} are those that get its records through other topics. */
    private void addReader(List<String> stores) {
        boolean needsPause =
                !(stores.isEmpty() && user.downstream().isEmpty()) && !confirmed.contains(Name.LATE_RECORDS);
        if (needsPause) {
            pause.add(topic.name());
            if (user.topics().writes().contains(topic.name()) && !topic.hasGrown()) {
                obstacles.add("It writes the topic itself, so the writes cannot pause while it finds the new"
                        + " partitions. There is a way if its condition `late_records` holds.");
            }
        }
        if (!topic.hasGrown()) {
            confirm(
                    Name.EARLIEST,
                    "Check that it has this setting, or else deploy it. Otherwise it skips the first records of the new"
                            + " partitions.",
                    List.of("auto.offset.reset=earliest"));
            steps.add(needsPause ? draining() : catchingUp());
        }
        NewPartitions partitions = new NewPartitions(user);
        steps.add(Step.of(
                Kind.FIND_PARTITIONS,
                topic.hasGrown() ? partitions.found() : Status.NOT_YET,
                "Wait until it reads the new partitions. That takes up to " + partitions.delay() + "."));
        steps.add(skipCheck());
    }

    private void confirm(Name condition, String text, List<String> code) {
        steps.add(Step.confirming(condition, confirmed, text).withCode(code));
    }

    private Step catchingUp() {
        OptionalLong backlog = user.reading().backlog();
        return confirmed.contains(Name.ANY_ORDER)
                ? Step.of(Kind.CATCH_UP, Status.DONE, "It need not catch up, as you have confirmed `any_order`.")
                : Step.of(
                        Kind.CATCH_UP,
                        zero(backlog),
                        "Let it catch up, because new partitions overtake a backlog." + waiting(backlog)
                                + (zero(backlog) == Status.DONE
                                        ? ""
                                        : " If it cannot, stop the producers until it has."));
    }

    private Step draining() {
        OptionalLong lag = user.reading().lag();
        return Step.of(Kind.CATCH_UP, zero(lag), "Wait until its lag in the topic is 0." + waiting(lag));
    }

    private static Status zero(OptionalLong records) {
        return records.isEmpty() ? Status.NOT_VISIBLE : Status.doneIf(records.getAsLong() == 0);
    }

    private static String waiting(OptionalLong records) {
        return records.orElse(0) == 0
                ? ""
                : " It has " + HumanReadable.plural(records.getAsLong(), "record") + " to go.";
    }

    private Step skipCheck() {
        OptionalLong skipped = topic.hasGrown() ? user.reading().skipped() : OptionalLong.empty();
        String text = "Check that it has read the new partitions from their start.";
        if (skipped.orElse(0) > 0) {
            return Step.of(
                    Kind.CHECK_SKIPPED,
                    Status.FAILED,
                    text + " It has skipped " + HumanReadable.plural(skipped.getAsLong(), "record")
                            + ": see `records_lost` in docs/problems.md.");
        }
        if (!topic.hasGrown() || user.reading().readsAllPartitions().equals(Optional.of(false))) {
            return Step.of(Kind.CHECK_SKIPPED, Status.NOT_YET, text);
        }
        return Step.of(
                Kind.CHECK_SKIPPED,
                Status.provedBy(skipped.isPresent() || confirmed.contains(Name.EARLIEST)),
                skipped.isPresent() ? text : text + " Topoxy has not seen that, but it follows from `earliest`.");
    }
}
