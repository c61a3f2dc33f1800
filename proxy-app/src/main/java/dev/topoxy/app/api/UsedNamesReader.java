package dev.topoxy.app.api;

import dev.topoxy.filters.coordinator.version.DescriptionUnavailableException;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopicAndStoreNames;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the names of the topics and state stores that groups use, for API requests that search many groups. A topology
 * description that cannot be read is counted as skipped, and does not fail the request.
 */
final class UsedNamesReader {

    private final GroupCatalog cluster;
    private int skipped;

    UsedNamesReader(GroupCatalog cluster) {
        this.cluster = cluster;
    }

    /** Returns the names that a group uses, or empty if they are unknown. */
    Optional<TopicAndStoreNames> read(String group) {
        try {
            return cluster.names(group);
        } catch (DescriptionUnavailableException e) {
            skipped++;
            return cluster.seenNames(group);
        }
    }

    /** Passes the names of each group with known topics to a consumer, one group at a time. */
    void forEach(Consumer<TopicAndStoreNames> consumer) {
        cluster.allIds().forEach(id -> read(id).ifPresent(consumer));
    }

    /**
     * Returns whether the id of a group, or the name of a topic or state store that the group uses, contains a text.
     *
     * @param part text in lower case
     */
    boolean matches(String group, String part) {
        return group.toLowerCase(Locale.ROOT).contains(part)
                || read(group).filter(names -> names.hasNameWith(part)).isPresent();
    }

    /** Returns the number of descriptions that could not be read. */
    int skipped() {
        return skipped;
    }
}
