package dev.topoxy.app.api;

import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.monitor.judge.impact.Confirmations;
import dev.topoxy.monitor.judge.impact.Growth.Stage;
import dev.topoxy.monitor.judge.impact.GrowthPlan;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.judge.impact.MoveCase;
import dev.topoxy.monitor.judge.impact.Requirement;
import dev.topoxy.monitor.judge.impact.Requirement.Status;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import dev.topoxy.monitor.judge.impact.TopicChange;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.report.command.ChangePrediction;
import dev.topoxy.monitor.report.command.TopicReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The API's response about a topic: who uses it, and what a change would do to them.
 *
 * @param missing true if the brokers have said that they do not have the topic; otherwise null
 * @param hasUnknownWriter whether the topic has had records, although no application is known to have written it
 * @param gaps why users may be missing. A change is never safe while there are any.
 * @param limits what this proxy can never see
 * @param change null unless the request names a change
 */
public record TopicUsers(
        String topic,
        @Nullable Integer partitions,
        @Nullable Boolean missing,
        List<String> readers,
        List<String> writers,
        List<String> internalTo,
        List<Use> uses,
        boolean hasUnknownWriter,
        int skipped,
        List<String> gaps,
        List<String> limits,
        @Nullable Change change) {

    public record Use(
            String application,
            Role role,
            Source source,
            @Nullable Instant lastSeen) {}

    /**
     * What a change would do.
     *
     * @param steps the way to more partitions; empty for a deletion, and if there are obstacles
     * @param obstacles why there is no safe way to more partitions
     * @param stage null for a deletion
     * @param moves how the state of each reader would get to a new topic
     * @param hasAllRecords whether the topic still has each record that was written to it; null if that is unknown
     */
    public record Change(
            Result result,
            List<Impact> impacts,
            List<Step> steps,
            List<String> obstacles,
            @Nullable Stage stage,
            List<Move> moves,
            @Nullable Boolean hasAllRecords) {}

    /**
     * One step of one team.
     *
     * @param application null if the step is for the owner of the topic
     * @param isDue whether it is the step that its team can take now
     * @param condition the name of the application's condition that completes the step
     * @param confirmation the item of the parameter {@code confirm} that completes the step
     */
    public record Step(
            int number,
            String name,
            String title,
            Kind kind,
            @Nullable String application,
            Status status,
            boolean isDue,
            String text,
            @Nullable String condition,
            @Nullable String confirmation,
            List<String> code,
            @Nullable String command) {}

    public record Move(String application, List<MoveCase> cases) {}

    public record Impact(String application, Outcome outcome, String reason, List<Condition> conditions) {}

    public record Condition(String name, String statement, boolean confirmed) {}

    /** What a change does to all applications together. */
    public enum Result {
        SAFE,
        BREAKS,
        UNKNOWN
    }

    static TopicUsers of(String topic, TopicReport report, Optional<TopicChange> change, Confirmations confirmed) {
        List<Use> uses = report.uses().entrySet().stream()
                .flatMap(user -> user.getValue().stream()
                        .map(use -> new Use(user.getKey(), use.role(), use.source(), Numbers.seconds(use.lastSeen()))))
                .toList();
        ChangePrediction prediction = new ChangePrediction(report);
        Optional<Change> predicted = change.map(planned -> planned instanceof TopicChange.AddPartitions add
                ? growth(prediction.ofGrowth(add, confirmed), confirmed, prediction.hasAllRecords())
                : deletion(prediction, planned));
        List<String> gaps = change.map(report::gaps).orElseGet(report::gaps);
        return new TopicUsers(
                topic,
                report.partitions().isPresent() ? report.partitions().getAsInt() : null,
                report.isMissing() ? true : null,
                applications(uses, Role::isRead),
                applications(uses, Role.OUTPUT::equals),
                applications(uses, Role::isInternal),
                uses,
                report.hasUnknownWriter(),
                report.skipped(),
                gaps,
                report.limits(change),
                predicted.orElse(null));
    }

    private static Change deletion(ChangePrediction prediction, TopicChange change) {
        List<Impact> impacts = new ArrayList<>();
        prediction
                .ofDeletion()
                .forEach((name, impact) -> impacts.add(new Impact(name, impact.outcome(), impact.reason(), List.of())));
        boolean isSafe = prediction.report().gaps(change).isEmpty()
                && impacts.stream().allMatch(impact -> impact.outcome == Outcome.FINE);
        return new Change(result(isSafe, impacts), impacts, List.of(), List.of(), null, List.of(), null);
    }

    private static Change growth(GrowthPlan plan, Confirmations confirmed, Optional<Boolean> hasAllRecords) {
        List<Impact> impacts = new ArrayList<>();
        List<Move> moves = new ArrayList<>();
        plan.verdicts().forEach((application, verdict) -> {
            List<Condition> conditions = verdict.conditions().stream()
                    .map(each -> new Condition(
                            each.name().word(),
                            each.statement(),
                            confirmed.of(application).contains(each.name())))
                    .toList();
            impacts.add(new Impact(
                    application, verdict.impact().outcome(), verdict.impact().reason(), conditions));
            if (!verdict.moveCases().isEmpty()) {
                moves.add(new Move(application, List.copyOf(verdict.moveCases())));
            }
        });
        return new Change(
                result(plan.isSafe(), impacts),
                impacts,
                plan.steps().stream().map(entry -> step(entry, plan)).toList(),
                plan.obstacles(),
                plan.stage(),
                moves,
                hasAllRecords.orElse(null));
    }

    private static Step step(GrowthPlan.Entry entry, GrowthPlan plan) {
        Requirement step = entry.requirement();
        Optional<String> condition = step.condition().map(each -> each.name().word());
        return new Step(
                step.step().number(),
                JsonRecords.word(step.step()),
                step.step().title(),
                step.step().kind(),
                step.application().orElse(null),
                step.status(),
                entry.isDue(),
                step.instruction().text(),
                condition.filter(any -> step.application().isPresent()).orElse(null),
                condition.map(name -> plan.teamOf(step) + ":" + name).orElse(null),
                step.instruction().code(),
                step.instruction().command().orElse(null));
    }

    private static List<String> applications(List<Use> uses, Predicate<Role> roles) {
        return uses.stream()
                .filter(use -> roles.test(use.role) && use.source != Source.GUESSED)
                .map(Use::application)
                .distinct()
                .toList();
    }

    private static Result result(boolean isSafe, List<Impact> impacts) {
        if (isSafe) {
            return Result.SAFE;
        }
        return impacts.stream().anyMatch(impact -> impact.outcome.breaks()) ? Result.BREAKS : Result.UNKNOWN;
    }
}
