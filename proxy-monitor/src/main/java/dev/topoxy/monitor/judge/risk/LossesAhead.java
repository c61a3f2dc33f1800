package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.judge.diagnosis.ApplicationState;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Turns the risk that unread records or committed offsets expire into a problem when the deadline is near. Unlike a
 * risk, a problem changes the application's status, so that a person is alerted in time.
 */
final class LossesAhead {
    private LossesAhead() {}

    /**
     * Returns one problem for each kind of risk whose deadline is near, using the earliest deadline. Risks that the
     * operator ignores are left out.
     */
    static List<Problem> of(RiskInspection inspection, List<Problem> others) {
        Application application = inspection.application();
        if (!ApplicationState.of(application).needsRecords()) {
            return List.of();
        }
        ExpiryRules.unreadRecords(inspection);
        if (inspection.isStreams()) {
            ExpiryRules.offsets(inspection);
        }
        boolean isDelayed = others.stream().anyMatch(problem -> problem.kind().delaysOthers());
        Map<Risk.Kind, Problem> first = new EnumMap<>(Risk.Kind.class);
        for (Risk risk : inspection
                .report()
                .without(application.declaredLimits()::ignores)
                .risks()) {
            // Only report the risk if the application is delayed or stands still. A consumer that replays a topic
            // begins with records that are about to expire, which is normal.
            if (isNear(risk, application.time())
                    && (isDelayed || risk.topics().stream().allMatch(topic -> standsStill(application, topic)))) {
                first.putIfAbsent(risk.kind(), problem(risk, application.time()));
            }
        }
        return List.copyOf(first.values());
    }

    private static boolean isNear(Risk risk, Instant now) {
        // Add a second, because the time of a snapshot is rounded down.
        Instant limit = now.plus(DiagnosisTimeouts.LOSS_AHEAD.duration()).plusSeconds(1);
        return risk.deadline().filter(limit::isAfter).isPresent();
    }

    private static boolean standsStill(Application application, String topic) {
        return application.offsets().partitions().stream()
                .filter(each -> each.topic().equals(topic))
                .flatMap(each -> each.minimumBacklog().stream())
                .anyMatch(backlog -> DiagnosisTimeouts.BLOCKED.isOverAfter(backlog.stalled()));
    }

    private static Problem problem(Risk risk, Instant now) {
        return Problem.of(Problem.Kind.LOSS_AHEAD, risk.kind().name(), risk.title(), risk.findingText(), now)
                .withCommands(risk.command());
    }
}
