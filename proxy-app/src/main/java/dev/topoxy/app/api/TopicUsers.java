package dev.topoxy.app.api;

import dev.topoxy.monitor.judge.impact.Confirmations;
import dev.topoxy.monitor.judge.impact.Impact.Outcome;
import dev.topoxy.monitor.judge.impact.TopicChange;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Role;
import dev.topoxy.monitor.model.topic.ApplicationTopics.Source;
import dev.topoxy.monitor.report.command.TopicReport;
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

    public record Change(Result result, List<Impact> impacts) {}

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
        Optional<List<Impact>> impacts = change.map(planned -> impacts(report, planned, confirmed));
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
                impacts.map(all -> new Change(result(all, gaps), all)).orElse(null));
    }

    private static List<Impact> impacts(TopicReport report, TopicChange change, Confirmations confirmed) {
        List<Impact> impacts = new ArrayList<>();
        report.impacts(change, confirmed).forEach((application, impact) -> {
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
