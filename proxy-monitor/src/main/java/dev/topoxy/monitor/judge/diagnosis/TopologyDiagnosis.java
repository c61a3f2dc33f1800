package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.filters.coordinator.version.ObservedTopologyState;
import dev.topoxy.filters.group.ClassicLayout.Subscription;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.topology.InternalTopics;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.diff.NameChanges;
import dev.topoxy.filters.topology.diff.NameChanges.Renaming;
import dev.topoxy.filters.topology.diff.PartialTopologyComparison;
import dev.topoxy.filters.topology.diff.ResourceChanges;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the damage that a changed topology causes under the classic protocol, where Topoxy does not check a new version
 * before it starts. There are two problems: members that run different topologies, and state stores or repartition
 * topics that the new version no longer uses.
 */
final class TopologyDiagnosis {

    private static final String NAME_OPERATORS =
            "Names that you set with `Materialized.as`, `Grouped.as` or `StreamJoined` never shift.";

    private TopologyDiagnosis() {}

    static List<Problem> of(Application application) {
        ObservedTopologyState state = application.topology();
        List<Subscription> subscriptions =
                application.membership().members().isEmpty() ? List.of() : state.subscriptions();
        Predicate<String> isInput = topic -> !application.isInternal(topic);
        Instant now = application.time();
        Optional<Problem> mixed = mixedTopologies(subscriptions, isInput, application.instances()::ofMember, now);
        return Stream.concat(mixed.stream(), stateLost(application.name(), state, now).stream())
                .toList();
    }

    static Optional<Problem> mixedTopologies(
            List<Subscription> all,
            Predicate<String> isInput,
            Function<String, Optional<String>> instanceOf,
            Instant now) {
        if (all.size() < 2) {
            return Optional.empty();
        }
        Subscription most = all.get(0);
        Subscription other = all.get(1);
        boolean shareInput = most.topics().stream().filter(isInput).anyMatch(other.topics()::contains);
        FindingText evidence = FindingText.of(difference(other, most, instanceOf) + difference(most, other, instanceOf))
                .detail(
                        "The leader assigns the tasks of its own topology, so the other members may fail or process the wrong"
                                + " topics.");
        FindingText text = shareInput
                ? evidence.nextStep(
                                "If they are versions of one application, roll back, unless you know that the new one keeps"
                                        + " the names of its stores.")
                        .caution(Caution.SHIFTED_STORE)
                        .nextStep(Advice.SHARED_ID)
                : evidence.evidence(
                                "They have no input in common, so two applications share one `application.id`, unless"
                                        + " a new version has replaced all inputs.")
                        .nextStep("Give each its own id.");
        String title = shareInput ? "Members run different topologies" : "Members read entirely different topics";
        return Optional.of(Problem.of(Kind.MIXED_TOPOLOGIES, title, text, now)
                .atMember(other.members().stream().findFirst()));
    }

    /**
     * Returns a sentence with the topics that are in the first subscription but not in the second. Returns an empty
     * string if there are none.
     */
    private static String difference(
            Subscription one, Subscription other, Function<String, Optional<String>> instanceOf) {
        List<String> topics = one.topics().stream()
                .filter(topic -> !other.topics().contains(topic))
                .toList();
        List<String> instances = one.members().stream()
                .flatMap(member -> instanceOf.apply(member).stream())
                .distinct()
                .toList();
        return topics.isEmpty()
                ? ""
                : "Only " + HumanReadable.plural(one.count(), "thread")
                        + (instances.isEmpty() ? "" : " of " + HumanReadable.names(instances))
                        + (one.count() == 1 ? " reads " : " read ") + quoted(topics.stream()) + ". ";
    }

    static Optional<Problem> stateLost(String applicationId, ObservedTopologyState state, Instant now) {
        Optional<PartialTopology> running = state.topology().filter(PartialTopology::classic);
        if (running.isEmpty()
                || state.replaced().isEmpty()
                || DiagnosisTimeouts.STATE_LOSS_SHOWN.hasPassed(state.since(), now)) {
            return Optional.empty();
        }
        ResourceChanges changes = PartialTopologyComparison.between(
                        applicationId, state.replaced().get(), running.get())
                .resources();
        return stores(applicationId, changes.stores(), state.since())
                .or(() -> repartitionTopics(changes.internalTopics(), state.since()));
    }

    private static Optional<Problem> stores(String applicationId, NameChanges stores, Instant since) {
        List<String> left = Stream.concat(stores.renamed().stream().map(Renaming::before), stores.removed().stream())
                .toList();
        if (left.isEmpty()) {
            return Optional.empty();
        }
        String what = stores.renamed().stream()
                .findFirst()
                .map(store -> "Generated names have shifted, so `" + store.before() + "` is now `" + store.after() + "`"
                        + (left.contains(store.after())
                                ? " and has the contents of another store. "
                                : " and has started empty. "))
                .orElseGet(() -> "It no longer uses the changelog of " + quoted(left.stream()) + ". ");
        FindingText text = FindingText.of(what + "The old state is still in "
                        + quoted(left.stream().map(store -> InternalTopics.changelog(applicationId, store)))
                        + ".")
                .nextStep("To get it back, deploy the previous version, or give each store its old name.")
                .caution(Caution.OLD_STATE)
                .detail(stores.renamed().isEmpty() ? "" : NAME_OPERATORS);
        boolean isMixed = stores.renamed().stream().map(Renaming::after).anyMatch(left::contains);
        return Optional.of(problem(
                "the state of " + HumanReadable.plural(left.size(), "store"),
                isMixed ? text.caution(Caution.MIXED_STATE) : text,
                since));
    }

    private static Optional<Problem> repartitionTopics(NameChanges topics, Instant since) {
        if (topics.renamed().isEmpty()) {
            return Optional.empty();
        }
        FindingText text = FindingText.of("Generated names have shifted. Records that were still waiting in "
                        + quoted(topics.renamed().stream().map(Renaming::before))
                        + " are not processed.")
                .nextStep("To get them back, deploy the previous version until its lag is 0.")
                .detail(NAME_OPERATORS);
        return Optional.of(problem(HumanReadable.plural(topics.renamed().size(), "repartition topic"), text, since));
    }

    private static Problem problem(String what, FindingText text, Instant since) {
        return Problem.of(Kind.STATE_LOST, "A new version has left " + what + " behind", text, since);
    }

    private static String quoted(Stream<String> names) {
        return HumanReadable.names(names.map(name -> "`" + name + "`").toList());
    }
}
