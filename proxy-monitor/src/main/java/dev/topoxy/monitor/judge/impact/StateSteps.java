package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.TopicFlow.Subtopology;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import dev.topoxy.monitor.judge.impact.Step.Status;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;

/** Finds the steps that keep the tasks, the internal topics and the state of a described application intact. */
final class StateSteps {

    private final TopicUser user;
    private final InputGrowth growth;
    private final GrowingTopic topic;
    private final Set<Name> confirmed;

    private final List<Step> steps = new ArrayList<>();
    private Optional<String> obstacle = Optional.empty();
    private List<String> storesBehindTopics = List.of();

    StateSteps(TopicUser user, InputGrowth growth, GrowingTopic topic, Set<Name> confirmed) {
        this.user = user;
        this.growth = growth;
        this.topic = topic;
        this.confirmed = confirmed;
        growth.reader()
                .ifPresentOrElse(
                        this::plan, () -> obstacle = Optional.of(growth.impact().reason()));
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns why there is no safe way. */
    Optional<String> obstacle() {
        return obstacle;
    }

    /** Returns the stores that get the input's records through another topic, once the steps are taken. */
    List<String> storesBehindTopics() {
        return storesBehindTopics;
    }

    private void plan(Subtopology reader) {
        storesBehindTopics = growth.storesAfter(reader);
        Impact impact = growth.impact();
        boolean mayBeUnfixed = isOpen(impact, Name.FIXED_PARTITIONS);
        boolean mayStall = isOpen(impact, Name.NO_IDLING);
        List<String> merged = mayStall || topic.hasGrown() ? growth.inputsToGrowToo(reader) : List.of();
        if (topic.hasGrown()) {
            planAfterChange(impact, merged);
        } else if (impact.outcome() != Outcome.FINE
                || (mayStall && merged.isEmpty())
                || (mayBeUnfixed && !canFixSizes(reader))) {
            planDetour(reader, impact);
        } else {
            merged.forEach(this::growToo);
            if (mayBeUnfixed) {
                fixSizes(reader);
            }
            addKeptState(Status.provedBy(!mayBeUnfixed));
            if (topic.partitions() == 1 && !storesBehindTopics.isEmpty()) {
                confirmOrder();
            }
        }
    }

    private boolean isOpen(Impact impact, Name name) {
        return !confirmed.contains(name)
                && impact.conditions().stream().anyMatch(condition -> condition.name() == name);
    }

    private void planAfterChange(Impact impact, List<String> merged) {
        if (!merged.isEmpty() && !confirmed.contains(Name.NO_IDLING)) {
            merged.forEach(this::growToo);
        } else if (impact.outcome().breaks()) {
            steps.add(Step.of(
                    Kind.DEPLOY,
                    Status.NOT_YET,
                    "The partitions came before it was ready. Send each key back to its task, and check its results:"
                            + " docs/problems.md#an-input-has-grown."));
        } else if (impact.outcome() == Outcome.FINE) {
            addKeptState(Status.DONE);
        }
    }

    private void addKeptState(Status status) {
        if (!storesBehindTopics.isEmpty()) {
            steps.add(Step.of(
                    Kind.DEPLOY,
                    status,
                    "Let the records reach its state through a topic that keeps its size." + parallelism()));
        }
    }

    private String parallelism() {
        return " The state in " + HumanReadable.names(storesBehindTopics) + " gets no more tasks. If it needs more, run"
                + " a copy under a new `application.id`: docs/partitions.md#give-the-state-more-tasks.";
    }

    private void growToo(String input) {
        steps.add(Step.of(
                        Kind.PREPARE_MERGED_INPUT,
                        Status.NOT_VISIBLE,
                        "It merges the topic with " + input + ", and stalls while their sizes differ. So " + input
                                + " must grow too: take its steps up to the one that adds partitions.")
                .withCommand(StepCommands.plan(input, topic.target())));
        steps.add(Step.of(Kind.ADD_PARTITIONS, Status.NOT_YET, "Add the partitions to " + input + " too.")
                .withCommand(StepCommands.addPartitions(input, topic.target())));
    }

    /** A size on an existing {@code repartition()} shifts no name. A new {@code repartition()} shifts generated ones. */
    private boolean canFixSizes(Subtopology reader) {
        return !Detour.hasGeneratedNames(growth.topology())
                || growth.fixableSinks(reader).stream().allMatch(StateSteps::isUnnamedRepartition);
    }

    private static boolean isUnnamedRepartition(String topic) {
        return topic.contains("KSTREAM-REPARTITION-");
    }

    private void fixSizes(Subtopology reader) {
        List<String> topics = growth.fixableSinks(reader);
        String check = "Check that its code sets the size of " + HumanReadable.names(topics) + " as below. If not, add"
                + " that after the last change of the key, with the same serdes." + howToDeploy()
                + (user.protocols().contains(GroupType.STREAMS) ? " That needs `topology.changes: allow`." : "");
        steps.add(Step.confirming(Name.FIXED_PARTITIONS, confirmed, check)
                .withCode(topics.stream().map(this::fixedSize).toList()));
    }

    private String fixedSize(String repartitionTopic) {
        int size = growth.partitionsOf(repartitionTopic);
        String name = InternalTopics.repartitionName(user.name(), repartitionTopic);
        return isUnnamedRepartition(repartitionTopic)
                ? ".repartition(Repartitioned.numberOfPartitions(" + size + "))"
                : ".repartition(Repartitioned.<K, V>as(\"" + name + "\").withNumberOfPartitions(" + size + "))";
    }

    private void planDetour(Subtopology reader, Impact impact) {
        obstacle = whyNoDetour(reader).map(why -> impact.given(confirmed).reason() + " " + why);
        if (obstacle.isPresent()) {
            return;
        }
        if (reader.statefulSources().contains(topic.name())) {
            storesBehindTopics = Stream.concat(reader.stores().stream(), storesBehindTopics.stream())
                    .distinct()
                    .toList();
            steps.add(Step.confirming(
                    Name.JAVA_PARTITIONER,
                    confirmed,
                    "Check that each record of the topic has a key, and that all producers choose its partition as"
                            + " Java's default partitioner does. librdkafka's default does not. If they do not, give"
                            + " the new topic below a `StreamPartitioner` with their rule."));
        }
        if (!storesBehindTopics.isEmpty()) {
            confirmOrder();
        }
        Detour detour = Detour.of(growth, reader, topic);
        detour.preparation().ifPresent(steps::add);
        deploy(
                isOpen(impact, Name.FIXED_PARTITIONS)
                        ? detour.deployment().and(" None of this is needed if you can confirm `fixed_partitions`.")
                        : detour.deployment(),
                detour.review());
    }

    private Optional<String> whyNoDetour(Subtopology reader) {
        if (!reader.sources().contains(topic.name())) {
            return Optional.of("It reads the topic through a pattern, so its records cannot take another way.");
        }
        if (growth.hasHiddenTopics()) {
            return Optional.of("Allow Topoxy's user DESCRIBE on all its topics.");
        }
        long withoutChangelog = reader.stores().stream()
                .filter(store -> growth.partitionsOf(InternalTopics.changelog(user.name(), store)) == 0)
                .count();
        long restoredFromOthers = user.topics().topics(Role.TABLE_INPUT::equals).stream()
                .filter(input -> !input.equals(topic.name()) && reader.sources().contains(input))
                .count();
        return withoutChangelog > restoredFromOthers && reader.statefulSources().contains(topic.name())
                ? Optional.of("One of these stores has no changelog topic, so a deployment that sends the keys back"
                        + " to their tasks could lose it.")
                : Optional.empty();
    }

    private void confirmOrder() {
        steps.add(Step.confirming(
                Name.OUT_OF_ORDER,
                confirmed,
                "Check that no result in " + HumanReadable.names(storesBehindTopics)
                        + " depends on the order of records"
                        + " with different keys. They will come from several tasks, and one can be ahead by as long as"
                        + " the application is down or behind. Windows and joins need that much grace period, or there"
                        + " is no safe way."));
    }

    private void deploy(Step change, String review) {
        if (user.protocols().contains(GroupType.STREAMS)) {
            steps.add(Step.of(
                            Kind.ALLOW_DEPLOYMENT,
                            Status.NOT_VISIBLE,
                            "Allow the next deployment, in the cluster's settings of each proxy. " + review)
                    .withCode(StepCommands.allowDeployments(user.name())));
        }
        steps.add(change.and(howToDeploy() + (storesBehindTopics.isEmpty() ? "" : parallelism())));
    }

    private String howToDeploy() {
        return user.protocols().contains(GroupType.CLASSIC)
                ? " Stop all instances, deploy, and publish the new topology."
                : " Deploy as usual.";
    }
}
