package dev.topoxy.filters.description.store;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Gives access to the versions of each group's topology that a description store keeps. These are the versions that
 * have run, and the versions that Topoxy has rejected when it reviewed a deployment. Thread-safe.
 */
public interface TopologyHistory {

    /** Returns the groups that have a stored description, in no particular order. Does not block. */
    Collection<String> groups();

    /**
     * Returns the ids and times of a group's stored descriptions, from memory. Empty until the store
     * {@linkplain #isLoaded is loaded}. Does not block.
     */
    Optional<GroupSummary> summary(String groupId);

    /**
     * Returns whether {@code summary} has nothing for the group although {@link #document} may find descriptions of the
     * group. This happens, for example, if the group did not fit into memory. Does not block.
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

    /**
     * Returns a sentence for the operator that says why the description store is unavailable. Returns empty if no
     * outage is known. Does not block.
     */
    default Optional<String> outage() {
        return Optional.empty();
    }

    /**
     * Returns the team whose topic has the group's records, if the store reads the topics of all teams. Empty for a group
     * that no team claims, or several. Does not block.
     */
    default Optional<String> team(String groupId) {
        return Optional.empty();
    }

    /** Returns a message for each group that is not shown because several teams claim it, by group. Does not block. */
    default Map<String, String> conflicts() {
        return Map.of();
    }

    /** Returns false for a plugin, which only has the current description of each group. */
    default boolean keepsEarlierVersions() {
        return true;
    }

    /** Returns whether the proxy may call {@link #document} in the background, without a request from a user. */
    default boolean allowsBackgroundReads() {
        return true;
    }

    /**
     * Returns how far the store lags behind the writes of other proxies. Empty for a store that no other process writes
     * to. Does not block.
     */
    default Optional<Lag> lag() {
        return Optional.empty();
    }

    /**
     * Returns the storage for the event timelines of applications. Empty if the description store does not survive a
     * restart.
     */
    default Optional<GroupRecords> timelines() {
        return Optional.empty();
    }

    /**
     * Returns the storage for the state that Topoxy's application monitor restores after a restart. Empty if the
     * description store does not survive a restart.
     */
    default Optional<GroupRecords> checkpoints() {
        return Optional.empty();
    }

    /**
     * Returns the descriptions of a group, newest first. May block while they are read.
     *
     * @throws java.util.concurrent.CompletionException if the descriptions cannot be read
     */
    Optional<GroupDocument> document(String groupId);

    /**
     * Returns the digests of the descriptions that a group's members have pushed. The future fails unless the store
     * {@link #keepsEarlierVersions}. Does not block.
     */
    default CompletableFuture<Set<String>> digests(String groupId) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /**
     * Adds a version to {@link GroupDocument#rejected} in the background. Does nothing if the group has no description,
     * or if the same version was already rejected while the current version was running. Logs failures. Does not block.
     */
    void addRejected(String groupId, RejectedVersion version);

    /** Records that a group has members, which keeps its versions from expiring. Does not block. */
    default void seen(String groupId) {}

    /**
     * Sets who tells the store about groups that run without this proxy, so that their descriptions do not expire.
     *
     * @param presence is called on a thread of the store, and must not block
     */
    default void keepWhileRunning(Function<String, GroupPresence> presence) {}

    /** Names the groups whose next version will be reviewed, so that the store keeps their descriptions longer. */
    default void keepForReviews(Predicate<String> isReviewed) {}

    /**
     * Returns whether {@link #replaceObserved} is supported. Plugins do not support it, because their interface has no
     * such method.
     */
    default boolean keepsObserved() {
        return false;
    }

    /** Returns the error message for a description that is larger than the settings of the store allow. */
    default Optional<String> sizeProblem(StreamsGroupTopologyDescription description) {
        return Optional.empty();
    }

    /**
     * Replaces a group's observed versions, for which no member has sent a description. Blocks until the new versions
     * are stored.
     *
     * @return false if the stored versions have changed since {@code expected} was read. Nothing is written in that
     *     case.
     * @throws java.util.concurrent.CompletionException if the versions cannot be stored
     */
    default boolean replaceObserved(String groupId, ObservedHistory expected, ObservedHistory changed) {
        throw new UnsupportedOperationException();
    }

    /**
     * The lag of a store that follows an external source, such as a topic.
     *
     * @param records the number of unread records at the last check; empty before the first check
     * @param complete the time since the store was last known to be up to date. If the store has never been up to date,
     *     the time since it started.
     */
    record Lag(OptionalLong records, Duration complete) {}
}
