package dev.topoxy.monitor.judge.impact;

import static dev.topoxy.monitor.judge.impact.Impact.Outcome.FINE;
import static dev.topoxy.monitor.judge.impact.Impact.Outcome.UNKNOWN;

import dev.topoxy.monitor.judge.impact.Growth.Needs;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The way to more partitions, for all users of a topic. The steps and the verdict are two views of one list of
 * {@link Requirement}s, so they cannot disagree: the change is safe exactly when no requirement is open that it depends on.
 *
 * <p>A plan is never stored. Each request derives it from live facts, and from what the user confirms.
 */
public final class GrowthPlan {

    /**
     * What the plan says about one application.
     *
     * @param conditions all that its team can confirm, whether or not it has
     */
    public record Verdict(Impact impact, List<Condition> conditions, Set<MoveCase> moveCases) {}

    /** A requirement in its place. {@code isDue} says whether it is the step that its team can take now. */
    public record Entry(Requirement requirement, boolean isDue) {}

    private final Growth growth;
    private final Confirmations confirmed;
    private final SortedMap<String, Verdict> verdicts = new TreeMap<>();

    /** Without those that are waived, and in the order of their steps. */
    private final List<Requirement> requirements = new ArrayList<>();

    /**
     * Joins what the applications require, and adds what the topic does.
     *
     * @param needs may have several entries for one application, which reads the topic and also gets it through another
     * @param gaps what Topoxy could know about the topic and its users, but does not
     */
    public GrowthPlan(Growth growth, List<Needs> needs, List<String> gaps, Confirmations confirmed) {
        this.growth = growth;
        this.confirmed = confirmed;
        if (!gaps.isEmpty()) {
            requirements.add(Requirement.ofTopic(Step.FIND_USERS, Status.NOT_VISIBLE, String.join(" ", gaps)));
        }
        needs.stream()
                .collect(Collectors.groupingBy(Needs::application, TreeMap::new, Collectors.toList()))
                .forEach(this::add);
        requirements.addAll(growth.ofTopic(needs.stream()
                .filter(each -> !confirmed.of(each.application()).contains(Condition.Name.NO_IDLING))
                .flatMap(each -> each.mergedInputs().stream())
                .distinct()
                .toList()));
        requirements.sort(Comparator.comparing(Requirement::step));
    }

    private void add(String application, List<Needs> needs) {
        List<Requirement> all =
                needs.stream().flatMap(each -> each.requirements().stream()).toList();
        List<Requirement> needed = all.stream()
                .filter(each -> !each.isWaivedBy(confirmed.of(application)))
                .map(each -> each.given(confirmed.of(teamOf(each))))
                .toList();
        requirements.addAll(needed);
        Set<Condition.Name> listed = EnumSet.noneOf(Condition.Name.class);
        List<Condition> conditions = all.stream()
                .filter(growth::decides)
                .sorted(Comparator.comparing(Requirement::step))
                .flatMap(Requirement::conditionsOfApplication)
                .filter(condition -> listed.add(condition.name()))
                .toList();
        Needs asUser = needs.get(needs.size() - 1);
        verdicts.put(application, new Verdict(impact(needed, asUser.whenMet()), conditions, asUser.moveCases()));
    }

    private Impact impact(List<Requirement> needed, String whenMet) {
        List<Requirement> open = deciding(needed).toList();
        List<Impact> impacts =
                open.stream().flatMap(each -> each.impact().stream()).toList();
        if (!impacts.isEmpty()) {
            return Impact.together(impacts);
        }
        return open.stream()
                .map(Requirement::step)
                .min(Comparator.naturalOrder())
                .map(step -> UNKNOWN.because("Step " + step.number() + " is open: " + step.title() + "."))
                .orElse(FINE.because(whenMet));
    }

    private Stream<Requirement> deciding(List<Requirement> some) {
        return some.stream().filter(each -> each.isOpen() && growth.decides(each));
    }

    /** Returns the name under which a requirement is confirmed: that of its application, or else of the topic. */
    public String teamOf(Requirement requirement) {
        return requirement.application().orElse(growth.topic.name());
    }

    public Growth.Stage stage() {
        return growth.stage();
    }

    /** Returns whether the partitions can be added now, or, if the topic has them, whether the change is complete. */
    public boolean isSafe() {
        return deciding(requirements).findAny().isEmpty();
    }

    /** Returns the verdicts by the name of the application. */
    public SortedMap<String, Verdict> verdicts() {
        return Collections.unmodifiableSortedMap(verdicts);
    }

    /** Returns why the partitions must not be added at all, as sentences that may contain names from clients. */
    public List<String> obstacles() {
        return oneForEachStepAndTeam().stream()
                .filter(each -> each.status() == Status.FAILED && stage() == Growth.Stage.BEFORE)
                .map(each -> each.application().map(name -> name + ": ").orElse("")
                        + each.instruction().text())
                .toList();
    }

    /** Returns the steps in the order in which they must be taken, or none if there are obstacles. */
    public List<Entry> steps() {
        if (!obstacles().isEmpty()) {
            return List.of();
        }
        // A failed step cannot be made up for, so no other step waits for it.
        List<Requirement> steps = oneForEachStepAndTeam();
        List<Requirement> waiting = steps.stream()
                .filter(each -> each.isOpen() && each.status() != Status.FAILED)
                .toList();
        Map<Optional<String>, Requirement> nextOfTeam = new HashMap<>();
        waiting.forEach(each -> nextOfTeam.putIfAbsent(each.application(), each));
        return steps.stream()
                .map(each -> new Entry(
                        each,
                        each.status() == Status.FAILED
                                || (each.equals(nextOfTeam.get(each.application()))
                                        && (each.step().isPreparation()
                                                || each.step() == waiting.get(0).step()))))
                .toList();
    }

    /** Several requirements can ask for the same step. The one that Topoxy sees to be furthest from done stands for all. */
    private List<Requirement> oneForEachStepAndTeam() {
        record Place(Step step, Optional<String> team) {}
        List<Status> worstFirst = List.of(Status.FAILED, Status.NOT_YET, Status.NOT_VISIBLE, Status.DONE);
        Map<Place, Requirement> steps = new LinkedHashMap<>();
        requirements.forEach(each -> steps.merge(
                new Place(each.step(), each.application()),
                each,
                (first, next) ->
                        worstFirst.indexOf(next.status()) < worstFirst.indexOf(first.status()) ? next : first));
        return List.copyOf(steps.values());
    }
}
