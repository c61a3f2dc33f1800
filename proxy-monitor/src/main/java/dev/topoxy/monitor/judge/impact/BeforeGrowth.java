package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.STOPS;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.InputTasks.Hazard;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * What must be true before partitions are added. Producers may find new partitions before a reader does, and from then on
 * write some keys to them whose older records are in other partitions.
 */
final class BeforeGrowth extends Growth {

    private static final Impact FINDS_PARTITIONS_LATE =
            UNKNOWN.because("It finds new partitions later than producers do, so their first records are late.");

    BeforeGrowth(GrowingTopic topic) {
        super(topic);
    }

    @Override
    public Stage stage() {
        return Stage.BEFORE;
    }

    @Override
    boolean decides(Requirement requirement) {
        return requirement.step().isBefore(Step.ADD_PARTITIONS);
    }

    @Override
    List<Requirement> ofTopic(List<String> mergedInputs) {
        if (topic.hasCompactedRecords()) {
            return List.of(compacted());
        }
        List<String> topics =
                Stream.concat(Stream.of(topic.name()), mergedInputs.stream()).toList();
        String text = "Kafka cannot undo this."
                + (mergedInputs.isEmpty() ? "" : " The command also grows " + HumanReadable.names(mergedInputs) + ".");
        return List.of(Requirement.ofTopic(Step.ADD_PARTITIONS, Status.NOT_YET, text)
                .withCommand(StepCommands.addPartitions(topics, topic.target()))
                .confirmedBy(Condition.PREPARED));
    }

    private static Requirement compacted() {
        return Requirement.ofTopic(Step.DEPLOY, Status.FAILED, GrowingTopic.COMPACTED);
    }

    @Override
    List<Hazard> hazards(TopicUser user, InputTasks input) {
        List<Hazard> hazards = new ArrayList<>(
                input.hazards(input.size(), topic.target(), obstacle -> asSentences(user, input, obstacle)));
        List<String> stores = input.state().directStores();
        if (!stores.isEmpty()) {
            String reason = "Keys move to other tasks, away from their state in " + HumanReadable.names(stores) + ".";
            hazards.add(new Hazard(WRONG_RESULTS.because(reason), Optional.empty()));
        }
        return hazards;
    }

    /** An application that an earlier growth has stopped is not told that it would stop. */
    private String asSentences(TopicUser user, InputTasks input, Obstacle afterwards) {
        int former = AfterGrowth.formerSize(user, input, input.size());
        if (former >= input.size() || input.runningTasks() >= input.size()) {
            return "It would " + afterwards.describeWithEffect();
        }
        return input.hazards(former, input.size(), AfterGrowth::asSentence).stream()
                .filter(now -> now.impact().outcome() == STOPS)
                .findFirst()
                .map(now -> now.impact().reason() + " With " + topic.target() + " partitions, " + afterwards.describe()
                        + ".")
                .orElse("It would " + afterwards.describeWithEffect());
    }

    @Override
    List<Requirement> ofReader(TopicUser user, boolean reachesState) {
        List<Requirement> all = new ArrayList<>();
        all.add(ReaderSteps.resetPolicy(user));
        if (reachesState) {
            all.addAll(againstLateRecords(user));
        }
        if (reachesState && topic.partitions() == 1) {
            all.add(keyedProducers());
        }
        all.add(keepsUp(user));
        all.add(ReaderSteps.findPartitions(user, Status.NOT_YET));
        all.add(ReaderSteps.checkSkipped(user, Status.NOT_YET, ""));
        all.addAll(ReaderSteps.restoreResetPolicy(user, Status.NOT_YET));
        return all;
    }

    /** One partition keeps all records in order, whatever the producers do, so its records show nothing about them. */
    private static Requirement keyedProducers() {
        return Requirement.checking(
                        Step.CHECK_RECORDS,
                        Optional.empty(),
                        Condition.KEYED_PRODUCERS,
                        "If the check fails, change them.")
                .unless(List.of(Condition.ANY_ORDER))
                .otherwise(UNKNOWN.because("A key's records lose their order if the producers spread them."));
    }

    private List<Requirement> againstLateRecords(TopicUser user) {
        Condition lateRecords = Condition.lateRecords(user);
        if (user.topics().writes().contains(topic.name())) {
            String otherwise = "It writes the topic itself, so the writes cannot pause. " + MoveCase.OTHERWISE;
            return List.of(Requirement.checking(Step.CHECK_ORDER, user, lateRecords, otherwise)
                    .otherwise(FINDS_PARTITIONS_LATE));
        }
        OptionalLong lag = user.reading().lag();
        Requirement drained = catchUp(user, lag, "Wait until its lag in the topic is 0.");
        return Stream.of(stopProducers(user), drained, ReaderSteps.startProducers(Status.NOT_YET))
                .map(each -> each.unless(List.of(lateRecords)))
                .toList();
    }

    /** A quiet topic does not prove that its producers have stopped, but records prove that they have not. */
    private Requirement stopProducers(TopicUser user) {
        boolean getsRecords = user.reading().getsRecords();
        String text = "Stop all producers of " + topic.name() + ", and keep them stopped until step "
                + Step.START_PRODUCERS.number() + ". Otherwise they find the new partitions before the readers do."
                + (getsRecords ? " Records are still arriving." : "");
        Requirement stop =
                Requirement.ofTopic(Step.STOP_PRODUCERS, getsRecords ? Status.NOT_YET : Status.NOT_VISIBLE, text);
        return stop.confirmedBy(stop.taken(Name.STOP_PRODUCERS)).otherwise(FINDS_PARTITIONS_LATE);
    }

    private static Requirement keepsUp(TopicUser user) {
        String text = "New partitions overtake a backlog. If it cannot catch up, stop the producers until it has.";
        return catchUp(user, user.reading().backlog(), text).unless(List.of(Condition.ANY_ORDER));
    }

    private static Requirement catchUp(TopicUser user, OptionalLong waiting, String text) {
        long records = waiting.orElse(0);
        String evidence = waiting.isEmpty()
                ? " Topoxy does not know its lag."
                : records == 0 ? "" : " It has " + HumanReadable.plural(records, "waiting record") + ".";
        Status status = waiting.isEmpty() ? Status.NOT_VISIBLE : Status.doneIf(records == 0);
        return Requirement.of(Step.CATCH_UP, user, status, text + evidence)
                .orConfirmedAs(Name.CATCH_UP)
                .otherwise(UNKNOWN.because("Newer records of a key can overtake a backlog." + evidence));
    }

    /** A global store has no tasks that a copy could keep, so its topic can only grow while it is empty. */
    @Override
    List<Requirement> ofGlobalTable(TopicUser user) {
        Impact impact =
                WRONG_RESULTS.because("Its global store misses the records in new partitions until it restarts.");
        if (topic.isWritten()) {
            String why = "It then restores one partition after another, so a key's old value can replace its new one.";
            return List.of(Requirement.obstacle(user, impact, why));
        }
        return List.of(
                stopProducers(user).otherwise(impact),
                restart(user, AfterGrowth.GLOBAL_STORE),
                ReaderSteps.startProducers(Status.NOT_YET));
    }

    @Override
    List<Requirement> ofRestoredTable(TopicUser user) {
        String reason = "Keys move to other tasks, away from their rows in a table that is restored from this topic.";
        return List.of(Requirement.obstacle(user, WRONG_RESULTS.because(reason), ""));
    }

    @Override
    List<Requirement> ofInternalTopic(TopicUser user) {
        String reason =
                "Kafka Streams rejects an internal topic with another number of partitions than it expects, at the"
                        + " latest in the next rebalance.";
        return List.of(Requirement.obstacle(user, STOPS.because(reason), ""));
    }

    @Override
    List<Requirement> ofWriter() {
        return topic.hasCompactedRecords()
                ? List.of(compacted().otherwise(WRONG_RESULTS.because(GrowingTopic.COMPACTED)))
                : List.of();
    }

    @Override
    Requirement restart(TopicUser user, String why) {
        return ReaderSteps.restart(user, Status.NOT_YET, why);
    }

    @Override
    String whenReaderIsFine() {
        return "It is ready for the new partitions, and no key moves away from its state.";
    }
}
