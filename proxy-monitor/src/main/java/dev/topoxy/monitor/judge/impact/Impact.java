package dev.topoxy.monitor.judge.impact;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a change of a topic would do to one application.
 *
 * @param reason sentences for the user, which may contain names from clients
 */
public record Impact(Outcome outcome, String reason) {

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
            return new Impact(this, reason);
        }
    }

    /**
     * Returns the worst outcome of one or more impacts, with the reasons of all that are as serious. All outcomes that
     * break an application count as equally serious, so that a stop does not hide a loss.
     */
    static Impact together(List<Impact> impacts) {
        List<Impact> worstFirst =
                impacts.stream().sorted(Comparator.comparing(Impact::outcome)).toList();
        Outcome worst = worstFirst.get(0).outcome;
        return worst.because(worstFirst.stream()
                .filter(each -> each.outcome == worst || each.outcome.breaks())
                .map(Impact::reason)
                .distinct()
                .collect(Collectors.joining(" ")));
    }

    /** Returns this impact on an application that may have been retired. */
    public Impact ifItStartsAgain() {
        return outcome.breaks()
                ? Outcome.UNKNOWN.because("The brokers no longer have its group. If it starts again: " + reason)
                : this;
    }
}
