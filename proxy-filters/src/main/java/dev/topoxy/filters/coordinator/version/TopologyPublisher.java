package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.coordinator.version.RunningVersionChoice.Evidence;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.topology.DescriptionCodec;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.TopologyMatch;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Stores or withdraws a topology description that a build pipeline or a user has published. Publishing is for
 * applications whose clients cannot push a description themselves (KIP-1331). The description is added to the group's
 * topology history, and {@link RunningVersionChoice} decides whether it is shown as the running topology.
 *
 * @param maxBytes the largest allowed size of a description, the same as for a push; 0 for no limit
 */
record TopologyPublisher(TopologyVersions versions, TopologyHistory store, int maxBytes, InstantSource clock) {

    /** How often a write is tried if it conflicts with other proxies that change the same history. */
    private static final int MAX_ATTEMPTS = 5;

    /**
     * Stores a description, and shows it as the group's topology if it matches the running version. Blocks.
     *
     * @param isRunning whether the publisher knows that this version is running
     * @throws TopologyDescriptionTooLargeException if a push of the description would be too large
     * @throws java.util.concurrent.CompletionException if the description store fails
     */
    Publication publish(
            String groupId, StreamsGroupTopologyDescription description, String publisher, boolean isRunning) {
        requireFitting(description);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Instant now = clock.instant();
            Set<String> members = versions.running().members(groupId);
            var version =
                    DescriptionVersion.published(description, publisher, RunningVersionChoice.anyOf(members), now);
            ObservedHistory before = versions.read(groupId);
            ObservedHistory waiting = before.withPublished(version);
            boolean isPushed = isPushed(groupId, before);
            Optional<RunningVersionChoice> choice = versions.evidence(groupId)
                    .or(() -> unseen(groupId, before, isRunning ? Optional.of(description) : Optional.empty()))
                    .filter(any -> !isPushed)
                    .map(evidence -> new RunningVersionChoice(groupId, evidence, waiting));
            ObservedHistory after = choice.map(
                            each -> each.history(Optional.of(version.digest()).filter(any -> isRunning), now))
                    .orElse(waiting);
            if (after.equals(before) || versions.write(groupId, before, after)) {
                versions.refresh(groupId, false);
                if (isPushed) {
                    return Publication.ofPushingClients(version.digest());
                }
                return after.newest()
                                .filter(newest -> newest.digest().equals(version.digest()))
                                .isPresent()
                        ? Publication.shown(version.digest(), choice.flatMap(each -> each.doubt(version.digest())))
                        : Publication.waiting(
                                version.digest(), choice, versions.running().noticesDeployments());
            }
        }
        throw contended();
    }

    /**
     * Undoes the last publication of a description. Blocks. A concurrent write of another proxy can be merged with the result
     * and bring that publication back, so this only returns once the stored history lacks it.
     *
     * @throws java.util.concurrent.CompletionException if the description store fails
     */
    Withdrawal withdraw(String groupId, String digest) {
        Optional<Instant> publication = versions.read(groupId).lastPublication(digest);
        for (int attempt = 0; attempt <= MAX_ATTEMPTS; attempt++) {
            ObservedHistory before = versions.read(groupId);
            Optional<Instant> last = before.lastPublication(digest);
            if (last.isEmpty() || !last.equals(publication)) {
                return new Withdrawal(attempt > 0, last.isPresent());
            }
            ObservedHistory after = before.withdrawing(digest);
            if (versions.write(groupId, before, after)) {
                versions.refresh(groupId, false);
            }
        }
        throw contended();
    }

    private static DescriptionUnavailableException contended() {
        return new DescriptionUnavailableException(
                "Other proxies are changing the history of this group. Try again.", true);
    }

    private void requireFitting(StreamsGroupTopologyDescription description) {
        int bytes = DescriptionCodec.encode(description).length;
        if (maxBytes > 0 && bytes > maxBytes) {
            throw new TopologyDescriptionTooLargeException("The topology description of " + bytes
                    + " bytes is larger than " + TopologyDescriptionSettings.MAX_BYTES_NAME + " = " + maxBytes + ".");
        }
        store.sizeProblem(description).ifPresent(problem -> {
            throw new TopologyDescriptionTooLargeException(problem);
        });
    }

    /** Returns whether the clients that ran last have pushed their description. */
    private boolean isPushed(String groupId, ObservedHistory history) {
        Instant seenAt = versions.running()
                .find(groupId)
                .filter(seen -> seen.assigned().isPresent())
                .map(SeenTopology::time)
                .or(() -> history.newest().map(DescriptionVersion::storedAt))
                .orElse(Instant.EPOCH);
        return versions.runsPushedVersion(groupId) || versions.pushedAt(groupId).isAfter(seenAt);
    }

    /**
     * Returns a substitute for the observations of a group that no proxy currently sees. The substitute is the group's
     * last stored version, unless the publisher says that a description with other topics is running.
     */
    private Optional<Evidence> unseen(
            String groupId, ObservedHistory history, Optional<StreamsGroupTopologyDescription> claimed) {
        return history.newest()
                .flatMap(DescriptionVersion::partialTopology)
                .filter(stored -> claimed.stream()
                        .allMatch(each -> TopologyMatch.of(groupId, each, stored)
                                .conflicts()
                                .isEmpty()))
                .or(() -> claimed.map(PartialTopologies::of))
                .map(topology -> new SeenTopology(
                        Optional.of(topology), clock.instant(), "", List.of(), SeenTopology.Topics.NONE))
                .map(seen -> new Evidence(seen, TopologyFromMetrics.NONE, Set.of(), versions.pushedAt(groupId)));
    }
}
