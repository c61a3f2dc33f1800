package dev.topoxy.app.api;

import dev.topoxy.monitor.judge.impact.Condition.Name;
import dev.topoxy.monitor.judge.impact.Confirmations;
import dev.topoxy.monitor.judge.impact.GrowthPlan;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.judge.impact.Step.Kind;
import dev.topoxy.monitor.judge.impact.Step.Status;
import dev.topoxy.monitor.judge.impact.TopicChange;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.report.command.TopicReport;
import dev.topoxy.monitor.report.command.TopicReport.Prediction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The API's response about a topic: who uses it, and what a change would do to them.
 *
 * @param hasUnknownWriter whether the topic has had records, although no application is known to have written it
 * @param gaps why users may be missing. A change is never safe while there are any.
 * @param limits what this proxy can never see
 * @param change null unless the request names a change
 */
public record TopicUsers(
        String topic,
        @Nullable Integer partitions,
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
     */
    public record Change(Result result, List<Impact> impacts, List<Step> steps, List<String> obstacles) {

        /** A proxy of 0.9.0 sends no plan. */
        public Change {
            steps = Objects.requireNonNullElse(steps, List.of());
            obstacles = Objects.requireNonNullElse(obstacles, List.of());
        }
    }

    public record Step(
            Kind kind,
            @Nullable String application,
            Status status,
            String text,
            @Nullable String condition,
            List<String> code,
            @Nullable String command) {}

    public record Impact(String application, Outcome outcome, String reason, List<Condition> conditions) {

        /** A proxy of 0.9.0 sends no conditions. */
        public Impact {
            conditions = Objects.requireNonNullElse(conditions, List.of());
        }
    }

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
        Optional<Prediction> prediction = change.map(planned -> report.predict(planned, confirmed));
        List<String> gaps = change.map(report::gaps).orElseGet(report::gaps);
        return new TopicUsers(
                topic,
                report.partitions().isPresent() ? report.partitions().getAsInt() : null,
                applications(uses, Role::isRead),
                applications(uses, Role.OUTPUT::equals),
                applications(uses, Role::isInternal),
                uses,
                report.hasUnknownWriter(),
                report.skipped(),
                gaps,
                report.limits(change),
                prediction.map(known -> change(known, confirmed, gaps)).orElse(null));
    }

    private static Change change(Prediction prediction, Confirmations confirmed, List<String> gaps) {
        List<Impact> impacts = impacts(prediction, confirmed);
        GrowthPlan plan = prediction.plan().orElse(new GrowthPlan(List.of(), List.of()));
        List<Step> steps = plan.steps().stream()
                .map(step -> new Step(
                        step.kind(),
                        step.application().orElse(null),
                        step.status(),
                        step.text(),
                        step.condition().map(Name::word).orElse(null),
                        step.code(),
                        step.command().orElse(null)))
                .toList();
        return new Change(result(impacts, gaps), impacts, steps, plan.obstacles());
    }

    private static List<Impact> impacts(Prediction prediction, Confirmations confirmed) {
        List<Impact> impacts = new ArrayList<>();
        prediction.impacts().forEach((application, impact) -> {
            List<Condition> conditions = impact.conditions().stream()
                    .map(each -> new Condition(
                            each.name().word(),
                            each.statement(),
                            confirmed.of(application).contains(each.name())))
                    .toList();
            impacts.add(new Impact(application, impact.outcome(), impact.reason(), conditions));
        });
        return impacts;
    }

    private static List<String> applications(List<Use> uses, Predicate<Role> roles) {
        return uses.stream()
                .filter(use -> roles.test(use.role) && use.source != Source.GUESSED)
                .map(Use::application)
                .distinct()
                .toList();
    }

    private static Result result(List<Impact> impacts, List<String> gaps) {
        if (impacts.stream().anyMatch(impact -> impact.outcome.breaks())) {
            return Result.BREAKS;
        }
        return gaps.isEmpty() && impacts.stream().allMatch(impact -> impact.outcome == Outcome.FINE)
                ? Result.SAFE
                : Result.UNKNOWN;
    }
}
