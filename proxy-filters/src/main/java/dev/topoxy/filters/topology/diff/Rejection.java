package dev.topoxy.filters.topology.diff;

import dev.topoxy.filters.topology.diff.Consequence.Severity;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The explanation for users why a new version of a topology cannot be deployed safely. It condenses the unsafe
 * consequences into one cause and one fix. All names in it are escaped.
 *
 * @param cause a headline without a full stop, such as "A new filter renumbers 4 stores"
 * @param fix one sentence
 * @param items a short sentence without a full stop for each consequence that is not safe, the most serious first
 * @param details a few sentences about the first consequences, with full names
 */
public record Rejection(String cause, String fix, List<String> items, String details) {

    private static final String KEEP_NUMBERS =
            "Keep the existing operators in their order and add new ones after them, or give each store and"
                    + " repartition topic its old name.";

    private static final int MAX_DETAILS = 3;

    public Rejection {
        items = List.copyOf(items);
    }

    /** Summarizes the consequences that are not safe. Returns empty if there are none. */
    public static Optional<Rejection> of(String applicationId, List<Consequence> consequences) {
        List<Consequence> reasons = consequences.stream()
                .filter(each -> !each.severity().isSafe())
                .sorted(Comparator.comparing(Consequence::severity))
                .toList();
        if (reasons.isEmpty()) {
            return Optional.empty();
        }
        List<String> items =
                reasons.stream().map(each -> item(applicationId, each)).toList();
        Consequence first = reasons.get(0);
        List<Consequence> renumbered =
                reasons.stream().filter(each -> each.renumberedBy().isPresent()).toList();
        if (first.severity() != Severity.IMPOSSIBLE && !renumbered.isEmpty()) {
            return Optional.of(new Rejection(
                    renumbering(renumbered), KEEP_NUMBERS, items, details(reasons, renumbering(renumbered))));
        }
        int alike = (int) reasons.stream()
                .filter(each -> each.rule().equals(first.rule()))
                .count();
        String cause = first.rule()
                .filter(rule -> alike > 1)
                .map(rule -> rule.titleOfSeveral(alike))
                .orElse(items.get(0));
        return Optional.of(new Rejection(cause, first.fix(), items, details(reasons, cause)));
    }

    private static String details(List<Consequence> reasons, String cause) {
        int more = reasons.size() - MAX_DETAILS;
        return reasons.stream()
                        .limit(MAX_DETAILS)
                        .map(each -> (each.title().equals(cause) ? "" : each.title() + ". ") + each.reason())
                        .collect(Collectors.joining())
                + (more > 0 ? "Further reasons: " + more + ". " : "");
    }

    private static String item(String applicationId, Consequence consequence) {
        String title = consequence.title();
        return Stream.concat(consequence.stores().stream(), consequence.topics().stream())
                .filter(name -> title.contains(Consequence.name(name)))
                .max(Comparator.comparingInt(String::length))
                .map(name -> title.replace(Consequence.name(name), ShortName.of(applicationId, name)))
                .orElse(title);
    }

    private static String renumbering(List<Consequence> renumbered) {
        long stores =
                renumbered.stream().filter(each -> !each.stores().isEmpty()).count();
        long count = stores > 0 ? stores : renumbered.size();
        return "%s renumbers %d %s%s"
                .formatted(
                        renumbered.get(0).renumberedBy().orElseThrow(),
                        count,
                        stores > 0 ? "store" : "repartition topic",
                        count == 1 ? "" : "s");
    }

    /** Returns one line that starts with the cause and ends with the fix. */
    public String message() {
        return cause + ". " + details + fix;
    }
}
