package dev.topoxy.monitor.model.expectation;

import dev.topoxy.filters.support.Wildcard;
import java.util.Comparator;
import java.util.List;

/**
 * The limits that an operator has declared for the applications of a cluster, by patterns of their names. If several
 * patterns match, each duration comes from the most specific one that sets it, and among equal patterns from the last.
 * The ignored kinds of problems and risks of all matching patterns add up.
 */
public record DeclaredLimitsByPattern(List<Entry> entries) {

    public static final DeclaredLimitsByPattern NONE = new DeclaredLimitsByPattern(List.of());

    /** The limits for the applications that match a pattern, in which {@code *} stands for any text. */
    public record Entry(String pattern, DeclaredLimits declaredLimits) {}

    public DeclaredLimitsByPattern {
        entries = entries.stream()
                .sorted(Comparator.comparing(Entry::pattern, Wildcard.BY_SPECIFICITY))
                .toList();
    }

    public DeclaredLimits of(String application) {
        return entries.stream()
                .filter(entry -> Wildcard.matches(entry.pattern, application))
                .map(Entry::declaredLimits)
                .reduce(DeclaredLimits.NONE, DeclaredLimits::refinedBy);
    }
}
