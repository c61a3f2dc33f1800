package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;

import dev.topoxy.monitor.judge.impact.InputTasks.Hazard;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;

/**
 * Lists what the users of a topic require for it to have more partitions. This class has what holds at any time. Its two
 * subclasses add what holds before and after the partitions are added.
 *
 * <p>Requirements follow from the facts of the moment, and not from what the user has confirmed. {@link GrowthPlan} applies
 * that.
 */
public abstract sealed class Growth permits BeforeGrowth, AfterGrowth {

    static final String GROWN_INPUT_GUIDE = "docs/problems.md#an-input-has-grown";

    /** Whether the topic has the partitions yet. */
    public enum Stage {
        BEFORE,
        AFTER
    }

    /**
     * What one application requires.
     *
     * @param whenMet the reason why it is fine once no requirement is open
     * @param moveCases the ways in which its state gets to a new topic; empty if it shows no state
     * @param mergedInputs the topics that {@link Step#PREPARE_MERGED_INPUT} concerns
     */
    public record Needs(
            String application,
            List<Requirement> requirements,
            String whenMet,
            Set<MoveCase> moveCases,
            List<String> mergedInputs) {}

    final GrowingTopic topic;

    Growth(GrowingTopic topic) {
        this.topic = topic;
    }

    public static Growth of(GrowingTopic topic) {
        return topic.partitions() == topic.target() ? new AfterGrowth(topic) : new BeforeGrowth(topic);
    }

    public abstract Stage stage();

    /** Returns whether the verdict depends on a requirement. The others are only listed as what comes later. */
    abstract boolean decides(Requirement requirement);

    /** Returns what the topic itself requires. {@code mergedInputs} must grow together with it. */
    abstract List<Requirement> ofTopic(List<String> mergedInputs);

    /** Returns what the change does to the tasks and the state that an input feeds. */
    abstract List<Hazard> hazards(TopicUser user, InputTasks input);

    /** Returns what any reader requires. {@code reachesState} says whether it may be harmed by records that are late. */
    abstract List<Requirement> ofReader(TopicUser user, boolean reachesState);

    abstract List<Requirement> ofGlobalTable(TopicUser user);

    abstract List<Requirement> ofRestoredTable(TopicUser user);

    abstract List<Requirement> ofInternalTopic(TopicUser user);

    abstract List<Requirement> ofWriter();

    /** Returns the requirement that all instances restart after the change. */
    abstract Requirement restart(TopicUser user, String why);

    abstract String whenReaderIsFine();

    /** Returns what an application requires that uses the topic. */
    public Needs needsOf(TopicUser user, BrokerFacts facts) {
        Optional<InputTasks> input = InputTasks.of(user, topic.name(), facts);
        List<Use> uses = user.topics().usesOf(topic.name());
        List<Requirement> all = new ArrayList<>();
        if (user.isChanging()) {
            all.add(description(user, Status.NOT_YET)
                    .otherwise(
                            UNKNOWN.because("Another version may run or wait to run, and use the topic differently.")));
        }
        uses.forEach(use -> all.addAll(ofUse(use, user, input, facts)));
        boolean merges = all.stream().anyMatch(each -> each.step() == Step.PREPARE_MERGED_INPUT);
        return new Needs(
                user.name(),
                all,
                whenMet(all, uses),
                moveCases(uses, input),
                input.filter(any -> merges)
                        .map(known -> known.inputsToGrowToo(topic.target()))
                        .orElse(List.of()));
    }

    /** Returns what an application requires that may keep state, and gets the topic's records through {@code input}. */
    public Needs needsOfDownstream(String application, String input) {
        Requirement order = acceptsLateRecords(application, "its input " + input);
        return new Needs(application, List.of(order), "It accepts records from more tasks.", Set.of(), List.of());
    }

    /**
     * With more partitions, several tasks write each partition of the next topic. From then on, each restart and each
     * backlog of one of them makes its records late, so no pause of the producers helps.
     */
    static Requirement acceptsLateRecords(String application, String place) {
        String reason = "Records reach " + place + " from more tasks, which can overtake each other.";
        return Requirement.checking(
                        Step.CHECK_ORDER, Optional.of(application), Condition.OUT_OF_ORDER, MoveCase.OTHERWISE)
                .otherwise(UNKNOWN.because(reason));
    }

    private List<Requirement> ofUse(Use use, TopicUser user, Optional<InputTasks> input, BrokerFacts facts) {
        // A table that may be restored from the topic needs the same care as one that is.
        if (use.source() == Source.GUESSED && use.role() != Role.TABLE_INPUT) {
            return List.of(mayRead(user, "Only a name links it to the topic."));
        }
        return switch (use.role()) {
            case INPUT, PATTERN_INPUT -> user.topology().isEmpty() ? ofUnknownCode(user) : ofInput(user, input, facts);
            case GLOBAL_INPUT -> ofGlobalTable(user);
            case TABLE_INPUT -> ofRestoredTable(user);
            case OUTPUT, FORMER_OUTPUT -> ofWriter();
            case REPARTITION, CHANGELOG -> ofInternalTopic(user);
            case OFFSETS -> user.topology().isEmpty() ? ofUnknownCode(user) : ofFormerUse(user);
            case LEFTOVER -> ofFormerUse(user);
        };
    }

    private static List<Requirement> ofFormerUse(TopicUser user) {
        return user.showsAllInputs()
                ? List.of()
                : List.of(mayRead(user, "It has used the topic, and no running topology shows whether it still does."));
    }

    private static Requirement mayRead(TopicUser user, String why) {
        return unknown(user, why, "Let it run through Topoxy, or delete its group if it is retired.");
    }

    /** Returns the requirement that Topoxy knows how an application uses the topic. */
    static Requirement unknown(TopicUser user, String why, String remedy) {
        return Requirement.of(Step.FIND_USERS, user, Status.NOT_VISIBLE, why + " " + remedy)
                .otherwise(UNKNOWN.because(why));
    }

    private List<Requirement> ofUnknownCode(TopicUser user) {
        Requirement stateless = Requirement.checking(
                        Step.CHECK_STATE,
                        user,
                        Condition.STATELESS,
                        "If the check fails, publish its topology, or move to a new topic: docs/move.md.")
                .otherwise(UNKNOWN.because(
                        "Topoxy does not know what it does with the records, and keys move to other partitions."));
        return Stream.concat(Stream.of(stateless), ofReader(user, user.feedsState()).stream())
                .toList();
    }

    private List<Requirement> ofInput(TopicUser user, Optional<InputTasks> found, BrokerFacts facts) {
        if (found.isEmpty()) {
            Impact unknown = UNKNOWN.because("Its topology does not show which subtopology reads the topic.");
            return List.of(Requirement.obstacle(user, unknown, ""));
        }
        InputTasks input = found.get();
        List<Hazard> hazards = hazards(user, input);
        List<Requirement> all = new ArrayList<>();
        if (!input.topology().isDescribed()) {
            all.add(description(user, Status.NOT_YET).otherwise(withoutDescription(hazards)));
        } else {
            if (user.mayUse(GroupType.CLASSIC)) {
                all.add(description(user, Status.DONE));
            }
            all.addAll(new StateSteps(user, topic, facts, input).against(hazards));
        }
        if (user.mayUse(GroupType.STREAMS) && !input.otherSources().isEmpty()) {
            all.add(restart(user, "A running task may miss a partition that one of its inputs gains (KAFKA-21772)."));
        }
        all.addAll(ofReader(user, user.feedsState() || !input.state().isEmpty()));
        return all;
    }

    private static Impact withoutDescription(List<Hazard> hazards) {
        Impact unknown = UNKNOWN.because("Without a description, Topoxy does not know all of its state stores.");
        return Impact.together(Stream.concat(
                        Stream.of(unknown),
                        hazards.stream().filter(each -> each.unless().isEmpty()).map(Hazard::impact))
                .toList());
    }

    private static Requirement description(TopicUser user, Status status) {
        boolean pushes = user.topics().isDescribed() && !user.mayUse(GroupType.CLASSIC);
        String text = (user.isChanging() ? "Wait until only one version runs, and no other waits. " : "")
                + (pushes ? "" : "Write the running version's `topology.describe()` to topology.txt, and publish it. ")
                + "The further steps depend on the topology.";
        return Requirement.of(Step.DESCRIBE, user, status, text)
                .withCommand(pushes ? Optional.empty() : StepCommands.publish(user.name()));
    }

    private String whenMet(List<Requirement> requirements, List<Use> uses) {
        if (requirements.stream().anyMatch(each -> !each.step().isBefore(Step.FIND_PARTITIONS))) {
            return whenReaderIsFine();
        }
        return uses.stream().anyMatch(use -> use.role() == Role.OUTPUT)
                ? "It only writes the topic."
                : "The running version does not use the topic.";
    }

    private Set<MoveCase> moveCases(List<Use> uses, Optional<InputTasks> input) {
        Set<MoveCase> ofStores = input.map(known -> known.state().moveCases()).orElse(Set.of());
        boolean isTable =
                uses.stream().anyMatch(use -> use.role() == Role.GLOBAL_INPUT || use.role() == Role.TABLE_INPUT);
        boolean reads = uses.stream().anyMatch(use -> use.role().isRead());
        return isTable || (reads && topic.hasCompactedRecords()) ? Set.of(MoveCase.TABLES) : ofStores;
    }
}
