package dev.topoxy.app.api;

import dev.topoxy.core.limit.HeapShareFullException;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.application.NotAvailableException;
import dev.topoxy.filters.application.TopologySummary;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** Reads the summaries of many groups. Counts descriptions that cannot be read instead of failing. */
final class SummaryReader {

    private final GroupCatalog cluster;
    private int skipped;

    SummaryReader(GroupCatalog cluster) {
        this.cluster = cluster;
    }

    /** Calls {@link GroupCatalog#withSummary}. Also returns empty if the description cannot be read. */
    <T> Optional<T> read(String group, Function<TopologySummary, T> function) {
        try {
            return cluster.withSummary(group, function);
        } catch (NotAvailableException | HeapShareFullException e) {
            skipped++;
            return Optional.empty();
        }
    }

    /**
     * Returns whether the id of a group, or the name of a topic or store that it uses, contains a text.
     *
     * @param part text in lower case
     */
    boolean matches(String group, String part) {
        return group.toLowerCase(Locale.ROOT).contains(part)
                || read(group, summary -> summary.hasNameWith(part)).orElse(false);
    }

    /** Returns the number of descriptions that could not be read. */
    int skipped() {
        return skipped;
    }
}
