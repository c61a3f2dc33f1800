package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.WRONG_RESULTS;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.layout.Obstacle;
import dev.topoxy.monitor.judge.impact.InputTasks.Hazard;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What must be true once a topic has all its partitions. The topic may have grown by the steps, without them, or never, and
 * often only the user knows which.
 */
final class AfterGrowth extends Growth {

    static final String GLOBAL_STORE =
            "A global store only reads the partitions that existed when its instance started.";

    AfterGrowth(GrowingTopic topic) {
        super(topic);
    }

    @Override
    public Stage stage() {
        return Stage.AFTER;
    }

    @Override
    boolean decides(Requirement requirement) {
        return true;
    }

    @Override
    List<Requirement> ofTopic(List<String> mergedInputs) {
        String text = "The topic has " + HumanReadable.plural(topic.target(), "partition") + ".";
        return List.of(Requirement.ofTopic(Step.ADD_PARTITIONS, Status.DONE, text));
    }

    /** An application that runs a task for each partition has proved that Kafka accepts its topics. It can only stall. */
    @Override
    List<Hazard> hazards(TopicUser user, InputTasks input) {
        boolean runsAllTasks = input.runningTasks() >= topic.target();
        int former = formerSize(user, input, topic.target());
        List<Hazard> hazards = new ArrayList<>(
                input.hazards(runsAllTasks ? input.size() : former, topic.target(), AfterGrowth::asSentence));
        List<String> stores = input.state().directStores();
        if (!stores.isEmpty() && former != topic.target()) {
            String reason =
                    "Keys have moved to other tasks, away from their state in " + HumanReadable.names(stores) + ".";
            hazards.add(new Hazard(WRONG_RESULTS.because(reason), Optional.empty()));
        }
        return hazards;
    }

    /** Unless a proxy has seen the topic grow, the reader's other topics still have the size that fitted it. */
    static int formerSize(TopicUser user, InputTasks input, int present) {
        if (input.isPattern()) {
            return input.size();
        }
        int fitting = input.runningTasks() >= present
                ? present
                : input.relatedSizes().findFirst().orElse(present);
        return user.reading().formerPartitions().orElse(Math.min(fitting, present));
    }

    static String asSentence(Obstacle obstacle) {
        return (obstacle.isRefusal() ? "It cannot run: " : "It stalls: ") + obstacle.describe() + ".";
    }

    @Override
    List<Requirement> ofReader(TopicUser user, boolean reachesState) {
        Status found = user.reading().readsAllPartitions().map(Status::doneIf).orElse(Status.NOT_VISIBLE);
        List<Requirement> all = new ArrayList<>();
        if (found != Status.DONE) {
            all.add(ReaderSteps.resetPolicy(user));
        }
        all.add(ReaderSteps.findPartitions(user, found));
        all.add(hasSkippedNothing(user, found));
        all.addAll(ReaderSteps.restoreResetPolicy(user, Status.NOT_VISIBLE));
        if (reachesState) {
            all.add(startProducers().unless(List.of(Condition.lateRecords(user))));
            all.add(wasPrepared());
        }
        return all;
    }

    private static Requirement hasSkippedNothing(TopicUser user, Status found) {
        OptionalLong skipped = user.reading().skipped();
        if (skipped.orElse(0) > 0) {
            String loss =
                    "It has skipped " + HumanReadable.plural(skipped.getAsLong(), "record") + " of the new partitions.";
            return ReaderSteps.checkSkipped(user, Status.FAILED, " " + loss + " See docs/problems.md#records_lost.")
                    .otherwise(WRONG_RESULTS.because(loss));
        }
        if (found == Status.NOT_YET || skipped.isPresent()) {
            return ReaderSteps.checkSkipped(user, Status.doneIf(found != Status.NOT_YET), "");
        }
        String unseen = "Topoxy has not seen where it began in the new partitions.";
        Condition earliest = Condition.earliest(user);
        return ReaderSteps.checkSkipped(
                        user, Status.NOT_VISIBLE, " " + unseen + " Check that this held then: " + earliest.statement())
                .confirmedBy(earliest)
                .otherwise(UNKNOWN.because(unseen));
    }

    private Requirement startProducers() {
        return ReaderSteps.startProducers(Status.provedBy(topic.isLastPartitionWritten()));
    }

    /** Nothing shows afterwards whether records went to the wrong task, or overtook older ones. */
    private static Requirement wasPrepared() {
        String otherwise = "If the check fails, some results may be wrong: see " + GROWN_INPUT_GUIDE + ".";
        return Requirement.checking(Step.CHECK_PREPARATION, Optional.empty(), Condition.PREPARED, otherwise)
                .otherwise(UNKNOWN.because(
                        "If the topic has ever grown without the steps, records may have missed their state."));
    }

    @Override
    List<Requirement> ofGlobalTable(TopicUser user) {
        return List.of(restart(user, GLOBAL_STORE), startProducers(), wasPrepared());
    }

    /** The topic is an input too, whose requirements cover the table. */
    @Override
    List<Requirement> ofRestoredTable(TopicUser user) {
        return List.of();
    }

    @Override
    List<Requirement> ofInternalTopic(TopicUser user) {
        return List.of(unknown(
                user,
                "The topic is internal, and must keep the partitions with which it was created.",
                "If it has grown, see docs/problems.md#partition_mismatch."));
    }

    @Override
    List<Requirement> ofWriter() {
        return List.of();
    }

    @Override
    Requirement restart(TopicUser user, String why) {
        return ReaderSteps.restart(user, Status.NOT_VISIBLE, why);
    }

    @Override
    String whenReaderIsFine() {
        return "It reads all partitions, and has skipped nothing. If you have changed its reset policy for that, change it"
                + " back once it has committed an offset in each partition.";
    }
}
