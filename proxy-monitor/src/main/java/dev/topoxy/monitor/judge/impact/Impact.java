package dev.topoxy.monitor.judge.impact;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a change of a topic would do to one application.
 *
 * @param reason sentences for the user, which may contain names from clients
 * @param conditions what must hold for the application to be fine. Empty if it would not be fine even then.
 */
public record Impact(Outcome outcome, String reason, List<Condition> conditions) {

    /** The outcomes, worst first. */
    public enum Outcome {
        STOPS,
        LOSES_STATE,
        WRONG_RESULTS,
        UNKNOWN,
        FINE;

        public boolean breaks() {
            return compareTo(UNKNOWN) < 0;
        }

        Impact because(String reason) {
            return new Impact(this, reason, List.of());
        }
    }

    /** Returns the first of the worst impacts. If all are fine, it has the conditions of all. There must be at least one. */
    static Impact worst(List<Impact> impacts) {
        Impact worst =
                impacts.stream().min(Comparator.comparing(Impact::outcome)).orElseThrow();
        return worst.provided(impacts.stream()
                .flatMap(each -> each.conditions.stream())
                .distinct()
                .toList());
    }

    /** Like {@link #worst}, with the reasons of all impacts that break the application. A stop must not hide a loss. */
    static Impact together(List<Impact> impacts) {
        Impact worst = worst(impacts);
        return worst.outcome.breaks()
                ? worst.outcome.because(impacts.stream()
                        .filter(each -> each.outcome.breaks())
                        .sorted(Comparator.comparing(Impact::outcome))
                        .map(Impact::reason)
                        .collect(Collectors.joining(" ")))
                : worst;
    }

    /** Returns this impact with other conditions, unless the application is not fine anyway. */
    Impact provided(List<Condition> all) {
        return outcome == Outcome.FINE ? new Impact(outcome, reason, all) : this;
    }

    /** Returns this impact on an application that may have been retired. */
    public Impact ifItStartsAgain() {
        return outcome.breaks()
                ? Outcome.UNKNOWN.because("The brokers no longer have its group. If it starts again: " + reason)
                : this;
    }

    /** Returns what is left of this impact if only some of its conditions are confirmed. */
    Impact given(Set<Condition.Name> confirmed) {
        List<Impact> open = conditions.stream()
                .filter(condition -> !confirmed.contains(condition.name()))
                .map(Condition::otherwise)
                .toList();
        return open.isEmpty()
                ? this
                : new Impact(
                        worst(open).outcome,
                        open.stream().map(Impact::reason).collect(Collectors.joining(" ")),
                        conditions);
    }
}
