package dev.topoxy.monitor.model.expectation;

import dev.topoxy.filters.support.Wildcard;
import java.util.Comparator;
import java.util.List;

/**
 * What an operator has declared normal for the applications of a cluster. Each duration comes from the most specific
 * pattern that sets it, and of equal patterns from the last one. Ignored kinds add up.
 */
public record Norms(List<Entry> entries) {

    public static final Norms NONE = new Norms(List.of());

    /** A norm for the applications that match a pattern, in which {@code *} stands for any text. */
    public record Entry(String pattern, Norm norm) {}

    public Norms {
        entries = entries.stream()
                .sorted(Comparator.comparing(Entry::pattern, Wildcard.BY_SPECIFICITY))
                .toList();
    }

    public Norm of(String application) {
        return entries.stream()
                .filter(entry -> Wildcard.matches(entry.pattern, application))
                .map(Entry::norm)
                .reduce(Norm.NONE, Norm::refinedBy);
    }
}
