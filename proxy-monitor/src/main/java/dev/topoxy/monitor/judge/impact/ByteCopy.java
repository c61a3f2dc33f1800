package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.GroupType;

/**
 * The one way to keep state in place while its input grows. The application copies the input's bytes to a topic with the
 * size of the state, and reads that topic instead. So each key keeps its task, and each internal topic its size.
 *
 * <p>The copy needs no serde, so it cannot change a key, and it comes last in the code, so it shifts no generated name and
 * no subtopology. It does mix the records of several partitions, and gives them new offsets. That is why it only suits
 * results that depend on nothing but the order of each key's records.
 *
 * @param holdsKeys whether the state has the keys of the input, so that it matters where they lie
 */
record ByteCopy(TopicUser user, String input, CopyTopic topic, boolean holdsKeys) {

    /** The default of a producer's {@code buffer.memory}, which limits the size of a record too. */
    private static final int DEFAULT_BUFFER_SIZE = 32 * 1024 * 1024;

    /** Returns the requirements of a copy that the application does not have yet. */
    List<Requirement> toDeploy(Impact untilThen, String warning) {
        Requirement deployment = Requirement.of(Step.DEPLOY, user, Status.NOT_YET, warning + howToDeploy())
                .withCode(code())
                .withCommand(StepCommands.checkTopology(user.name()))
                .otherwise(untilThen);
        Status allowed = user.review()
                .map(review -> Status.doneIf(review != TopologyChanges.REJECT))
                .orElse(Status.NOT_VISIBLE);
        return around(deployment, allowed, Status.NOT_YET);
    }

    /** Returns the requirements of a copy that runs. Its conditions matter for as long as it does. */
    List<Requirement> deployed() {
        Requirement deployment =
                Requirement.of(Step.DEPLOY, user, Status.DONE, "It reads " + input + " through " + topic.name() + ".");
        return around(deployment, Status.DONE, ReviewSteps.isRestored(user));
    }

    private List<Requirement> around(Requirement deployment, Status allowed, Status restored) {
        List<Requirement> all = new ArrayList<>();
        all.add(Requirement.checking(Step.CHECK_STATE, user, Condition.KEY_ORDER, MoveCase.OTHERWISE));
        all.add(Requirement.checking(Step.CHECK_RECORDS, user, Condition.COPY_CHECKED, MoveCase.OTHERWISE)
                .withCommand(StepCommands.checkCopy(
                        input,
                        holdsKeys ? OptionalInt.of(topic.partitions()) : OptionalInt.empty(),
                        topic.requestSize())));
        all.add(topic.requirement());
        all.add(deployment);
        if (user.mayUse(GroupType.STREAMS)) {
            all.add(ReviewSteps.allow(user, allowed));
            all.add(ReviewSteps.restore(user, restored));
        }
        return all;
    }

    private String howToDeploy() {
        return "Read " + topic.name() + " wherever the code reads " + input + ", and end the topology with this copy."
                + " Write its `describe()` to topology.txt, and only deploy if the command passes."
                + (user.mayUse(GroupType.CLASSIC)
                        ? " Stop all instances first, and publish the topology afterwards."
                        : "")
                + " Stores in memory are restored, as in any restart.";
    }

    private List<String> code() {
        List<String> lines =
                new ArrayList<>("""
                builder.stream("%s", Consumed.with(Serdes.ByteArray(), Serdes.ByteArray())
                        .withTimestampExtractor(new FailOnInvalidTimestamp()))
                    .to("%s", Produced.with(Serdes.ByteArray(), Serdes.ByteArray()));
                """.formatted(input, topic.name()).lines().toList());
        if (topic.requestSize() > CopyTopic.DEFAULT_REQUEST_SIZE) {
            lines.add(atLeast("max.request.size", topic.requestSize()));
        }
        if (topic.requestSize() > DEFAULT_BUFFER_SIZE) {
            lines.add(atLeast("buffer.memory", topic.requestSize()));
        }
        return lines;
    }

    private static String atLeast(String producerSetting, int value) {
        return "settings.put(\"producer." + producerSetting + "\", " + value + "); // unless it is higher already";
    }
}
