package dev.topoxy.monitor.judge.impact;

import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.InputTasks.Hazard;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;

/**
 * Chooses how a described application keeps its tasks, internal topics and state while an input grows. It prefers a fixed
 * size for an existing repartition topic, or growing merged inputs together, to a {@link ByteCopy}. If that does not suit the
 * state either, there is no way in place.
 */
record StateSteps(TopicUser user, GrowingTopic topic, BrokerFacts facts, InputTasks input) {

    private static final Pattern GENERATED_NAME = Pattern.compile("[A-Z]-\\d{10}");

    /** Returns what must be true so that none of the hazards happens. */
    List<Requirement> against(List<Hazard> hazards) {
        Optional<InputTasks> behindCopy = hazards.isEmpty() ? behindCopy() : Optional.empty();
        List<Requirement> all = new ArrayList<>();
        if (behindCopy.isPresent()) {
            InputTasks kept = behindCopy.get();
            all.addAll(copy(kept, kept.sizeOfState().orElse(kept.size())).deployed());
        } else if (!hazards.isEmpty()) {
            all.addAll(avoid(hazards));
        } else if (input.size() == topic.target() && !input.fixableSinks().isEmpty()) {
            // A size that is fixed after the change leaves no hazard behind, but its deployment has needed the review.
            all.addAll(restoreReview());
        }
        List<String> mixed = behindCopy.orElse(input).state().storesBehindTopics();
        if (!mixed.isEmpty()) {
            all.add(Growth.acceptsLateRecords(user.name(), HumanReadable.names(mixed)));
        }
        return all;
    }

    /** Returns the tasks that read the copy, if one runs. In front of windows or joins, it counts as any other topic. */
    private Optional<InputTasks> behindCopy() {
        String copy = CopyTopic.nameFor(user.name(), topic.name());
        return InputTasks.of(user, copy, facts)
                .filter(kept ->
                        input.reader().sinks().contains(copy) && !kept.state().hasWindowsOrJoins());
    }

    private ByteCopy copy(InputTasks kept, int size) {
        return new ByteCopy(
                user,
                topic.name(),
                new CopyTopic(user, topic, facts, size),
                !kept.state().directStores().isEmpty());
    }

    private List<Requirement> avoid(List<Hazard> hazards) {
        Impact impact = Impact.together(hazards.stream().map(Hazard::impact).toList());
        if (input.hasHiddenTopics()) {
            return List.of(Requirement.of(
                            Step.FIND_USERS, user, Status.NOT_YET, "Allow Topoxy's user DESCRIBE on all its topics.")
                    .otherwise(impact));
        }
        List<List<Requirement>> remedies = hazards.stream().map(this::remedy).toList();
        if (remedies.stream().noneMatch(List::isEmpty)) {
            return remedies.stream().flatMap(List::stream).toList();
        }
        List<Condition> waivers = hazards.stream()
                        .allMatch(each -> each.unless().isPresent())
                ? hazards.stream().flatMap(each -> each.unless().stream()).toList()
                : List.of();
        return copyOrObstacle(impact).stream().map(each -> each.unless(waivers)).toList();
    }

    /** Returns the steps that avoid a hazard without a copy, or none if there are no such steps. */
    private List<Requirement> remedy(Hazard hazard) {
        if (hazard.isAvoidedBy(Name.FIXED_PARTITIONS) && canFixSizes()) {
            return fixSizes(hazard);
        }
        List<String> merged = hazard.isAvoidedBy(Name.NO_IDLING) ? input.inputsToGrowToo(topic.target()) : List.of();
        return merged.isEmpty() ? List.of() : List.of(growToo(merged, hazard));
    }

    private Requirement growToo(List<String> merged, Hazard stall) {
        boolean stallsNow = input.size() == topic.target();
        String text =
                "It merges the topic with " + HumanReadable.names(merged) + ", and stalls while their sizes differ. "
                        + (stallsNow
                                ? "Add partitions to each of them, by its own steps."
                                : "So they grow together. Take the steps before this one for each of them.");
        return Requirement.of(Step.PREPARE_MERGED_INPUT, user, stallsNow ? Status.NOT_YET : Status.NOT_VISIBLE, text)
                .withCommand(StepCommands.plan(merged.get(0), topic.target()))
                .orConfirmedAs(Name.PREPARE_MERGED_INPUT)
                .unless(List.of(Condition.NO_IDLING))
                .otherwise(stall.impact());
    }

    /** A size on an existing {@code repartition()} shifts no name. Making a grouping's topic explicit shifts generated ones. */
    private boolean canFixSizes() {
        return input.topology().topics().stream().noneMatch(GENERATED_NAME.asPredicate())
                || input.fixableSinks().stream().allMatch(StateSteps::isUnnamedRepartition);
    }

    private static boolean isUnnamedRepartition(String topic) {
        return topic.contains("KSTREAM-REPARTITION-");
    }

    private List<Requirement> fixSizes(Hazard hazard) {
        boolean needsReview = user.mayUse(GroupType.STREAMS)
                && user.review().orElse(TopologyChanges.REJECT) == TopologyChanges.REJECT;
        String otherwise =
                "If the check fails, set the size as below, where the records enter that topic now, and with the same serdes."
                        + (user.mayUse(GroupType.CLASSIC)
                                ? " Stop all instances, deploy, and publish the topology."
                                : "")
                        + (needsReview
                                ? " Give it `allow-safe` in `topology.changes.groups` for that deployment."
                                : "");
        Requirement fix = Requirement.checking(
                        Step.FIX_SIZES, user, hazard.unless().orElseThrow(), otherwise)
                .withCode(input.fixableSinks().stream().map(this::fixedSize).toList())
                .otherwise(hazard.impact());
        return Stream.concat(Stream.of(fix), restoreReview().stream()).toList();
    }

    private List<Requirement> restoreReview() {
        return user.mayUse(GroupType.STREAMS)
                ? List.of(ReviewSteps.restore(user, ReviewSteps.isRestored(user)))
                : List.of();
    }

    private String fixedSize(String repartitionTopic) {
        int size = input.sizeOf(repartitionTopic);
        String name = InternalTopics.repartitionName(user.name(), repartitionTopic);
        return isUnnamedRepartition(repartitionTopic)
                ? ".repartition(Repartitioned.numberOfPartitions(" + size + "))"
                : ".repartition(Repartitioned.<K, V>as(\"" + name + "\").withNumberOfPartitions(" + size + "))";
    }

    private List<Requirement> copyOrObstacle(Impact impact) {
        Optional<String> obstacle = whyNoCopy();
        if (obstacle.isPresent()) {
            String guide = input.size() == topic.target() ? " See " + Growth.GROWN_INPUT_GUIDE + "." : "";
            return List.of(Requirement.obstacle(user, impact, obstacle.get() + guide));
        }
        int size = input.sizeOfState().orElseThrow();
        String warning = size == input.size()
                ? ""
                : "Its state has " + HumanReadable.plural(size, "partition") + ", and the input " + input.size()
                        + ", so some results may be wrong already: see " + Growth.GROWN_INPUT_GUIDE + ". ";
        return copy(input, size).toDeploy(impact, warning);
    }

    private Optional<String> whyNoCopy() {
        List<String> stores = input.state().directStores();
        if (input.isPattern()) {
            return Optional.of("It reads the topic through a pattern, so its records cannot take another way.");
        }
        if (input.state().hasWindowsOrJoins()) {
            return Optional.of("It has windows or joins, whose results would change if its records took another way.");
        }
        if (!stores.isEmpty() && input.changelogSizes().anyMatch(size -> size == 0)) {
            return Optional.of("One of these stores has no changelog topic, so a deployment could lose it.");
        }
        if (stores.stream().anyMatch(store -> store.startsWith(topic.name() + "-STATE-STORE-"))) {
            return Optional.of(
                    "The store of its table is named after the topic, and would start empty with another one.");
        }
        if (topic.hasCompactedRecords()) {
            return Optional.of("A key's rows would lie in two partitions of the compacted topic, in no known order.");
        }
        if (input.sizeOfState().isEmpty()) {
            return Optional.of("Topoxy cannot tell how many partitions the topic had when its state was built.");
        }
        if (input.size() == topic.target() && input.sizeOfState().getAsInt() == topic.target()) {
            return Optional.of("Its tasks have the new size already, so a copy would change nothing.");
        }
        return Optional.empty();
    }
}
