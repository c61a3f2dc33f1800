package dev.topoxy.monitor.judge.risk;

import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.judge.risk.UncheckedRisks.Cause;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The risks of one application, and the kinds of risks that could not be checked.
 *
 * @param risks worst first
 * @param hasWindows whether any changelog is known to belong to a window store
 */
public record RiskReport(List<Risk> risks, List<UncheckedRisks> notChecked, boolean hasWindows) {

    public static final RiskReport NONE = new RiskReport(List.of(), List.of(), false);

    /** The report on an application for which a rule has thrown an exception. */
    public static final RiskReport FAILED =
            unchecked("Topoxy's check of this application has failed. Look for an exception in Topoxy's log.");

    /**
     * The report for a group that is only known from the brokers' list of groups. Such a group may belong to anybody,
     * so no queries are spent on it.
     */
    public static final RiskReport ONLY_LISTED = unchecked(
            Cause.NOT_PROXIED,
            "Topoxy has not seen this group use a proxy. `topoxy audit` checks all Streams applications.");

    public RiskReport {
        risks = risks.stream().sorted(Risk.WORST_FIRST).toList();
        notChecked = notChecked.stream()
                .sorted(Comparator.comparing(UncheckedRisks::cause))
                .toList();
    }

    /** Returns a report in which no kind of risk is checked. */
    public static RiskReport unchecked(String reason) {
        return unchecked(Cause.UNCERTAIN, reason);
    }

    private static RiskReport unchecked(Cause cause, String reason) {
        return new RiskReport(
                List.of(),
                List.of(new UncheckedRisks(cause, List.of(Kind.values()), List.of(), reason, Optional.empty())),
                false);
    }

    /** Returns a copy without the ignored kinds of risks. */
    public RiskReport without(Predicate<Kind> ignored) {
        return new RiskReport(
                risks.stream().filter(risk -> !ignored.test(risk.kind())).toList(),
                notChecked.stream()
                        .flatMap(each -> each.without(ignored).stream())
                        .toList(),
                hasWindows);
    }
}
