package dev.topoxy.filters.description.store;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Gives access to the versions of each group's topology that a description store keeps: those that have run, and those
 * that the review of a deployment has rejected. Thread-safe.
 */
public interface TopologyHistory {

    /** Returns the groups that have a stored description, in no particular order. Does not block. */
    Collection<String> groups();

    /** Returns the summary of a group. Does not block. */
    Optional<GroupSummary> summary(String groupId);

    /**
     * Returns whether the group has no summary in memory, although {@link #document} may find descriptions of it. Does
     * not block.
     */
    boolean isOmitted(String groupId);

    /**
     * Returns whether anything is known about the group, such as a description. Also returns true
     * while the store is still loading. Does not block.
     */
    boolean remembers(String groupId);

    /**
     * Returns whether {@link #groups} is complete. After startup, a store may still be reading existing descriptions.
     */
    boolean isLoaded();

    /** Returns why the store cannot be used, if that is known, as a sentence for the operator. Does not block. */
    default Optional<String> outage() {
        return Optional.empty();
    }

    /** Returns whether the proxy may call {@link #document} by itself, without a request of a user. */
    default boolean allowsBackgroundReads() {
        return true;
    }

    /**
     * Returns how far the store lags behind its source. Empty for a store that no other process writes to. Does not
     * block.
     */
    default Optional<Lag> lag() {
        return Optional.empty();
    }

    /** Returns where the store keeps the timelines of applications, if it outlives the process. */
    default Optional<GroupRecords> timelines() {
        return Optional.empty();
    }

    /** Returns where the store keeps what a proxy needs to know about applications after a restart, if it outlives the process. */
    default Optional<GroupRecords> checkpoints() {
        return Optional.empty();
    }

    /** Passes on the id of the proxied cluster, for a store that other clusters may share. Does not block. */
    default void learnClusterId(String clusterId) {}

    /**
     * Returns the descriptions of a group, newest first. May block while they are read.
     *
     * @throws java.util.concurrent.CompletionException if the descriptions cannot be read
     */
    Optional<GroupDocument> document(String groupId);

    /**
     * Adds a version to {@link GroupDocument#rejected} in the background. Does nothing if the group has no description,
     * or if the same version was already rejected while the current one was running. Logs failures. Does not block.
     */
    void addRejected(String groupId, RejectedVersion version);

    /** Records that a group has members, which keeps its versions from expiring. Does not block. */
    default void seen(String groupId) {}

    /** Returns whether {@link #replaceObserved} is supported, which plugins have no interface for. */
    default boolean keepsObserved() {
        return false;
    }

    /** Returns the error message for a description that is larger than the settings of the store allow. */
    default Optional<String> sizeProblem(StreamsGroupTopologyDescription description) {
        return Optional.empty();
    }

    /**
     * Replaces the versions of a group that no client has pushed. Blocks until they are stored.
     *
     * @return false if they are no longer the expected ones, in which case nothing is changed
     * @throws java.util.concurrent.CompletionException if they cannot be stored
     */
    default boolean replaceObserved(String groupId, ObservedHistory expected, ObservedHistory changed) {
        throw new UnsupportedOperationException();
    }

    /**
     * The lag of a store that follows an external source, such as a topic.
     *
     * @param records the number of unread records at the last check; empty before the first check
     * @param complete the time since the store was last known to be up to date, or since it started if it never was
     */
    record Lag(OptionalLong records, Duration complete) {}
}
