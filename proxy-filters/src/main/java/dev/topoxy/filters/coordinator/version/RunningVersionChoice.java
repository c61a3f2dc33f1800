package dev.topoxy.filters.coordinator.version;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.description.store.ObservedHistory;
import dev.topoxy.filters.topology.PartialTopologies;
import dev.topoxy.filters.topology.PartialTopology;
import dev.topoxy.filters.topology.TopologyMatch;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * Decides, for a group whose clients push no topology description, whether it runs a new version of its topology, and
 * which published description belongs to the running version. An instance makes one decision and stores nothing.
 *
 * <p>Two versions with the same topics look alike in the traffic. But code only changes with a restart, and a restart
 * gives members new ids. So each entry of the history names a member that was running at its time, and the application
 * counts as restarted when that member is gone. The rules are:
 *
 * <ul>
 *   <li>A description is not chosen if it <em>conflicts</em> with the observed topology. Of the others, the one with
 *       the fewest <em>doubts</em> is preferred. {@link TopologyMatch} finds both.
 *   <li>A description that matches just as well as the shown one replaces it only after a restart, or if its publisher
 *       says that it is running.
 *   <li>An assignment starts no new version while the members disagree about their subscriptions, or if it is older
 *       than the newest stored version.
 * </ul>
 *
 * <p>Example: description 1 is shown, and member m1 runs. At 10:00 a pipeline publishes description 2, which has the
 * same topics. Its entry names m1, and it waits. At 10:05 the application restarts, and its only member is m2.
 * Description 2 then becomes the next version of the history.
 */
final class RunningVersionChoice {

    /**
     * The current observations of a group.
     *
     * @param seen has an assigned topology
     * @param members the ids of its members
     * @param pushedAt the time of its newest pushed version
     */
    record Evidence(SeenTopology seen, TopologyFromMetrics fromMetrics, Set<String> members, Instant pushedAt) {}

    /** A published description, with the ways in which it differs from the observed topology. */
    private record Candidate(DescriptionVersion version, TopologyMatch match, Optional<String> missingNode) {

        Optional<String> conflict() {
            return match.conflicts().stream().findFirst().or(() -> missingNode);
        }

        int doubts() {
            return match.doubts().size();
        }

        boolean has(String digest) {
            return version.digest().equals(digest);
        }
    }

    private final String groupId;
    private final Evidence evidence;
    private final ObservedHistory history;
    private final Optional<DescriptionVersion> newest;
    private final Optional<PartialTopology> stored;

    /** The topology that was observed from the running instances alone, without the stored version. */
    private final PartialTopology present;

    private final PartialTopology topology;

    /**
     * Whether the assignment differs from the stored version but proves no new one, so that the stored version still
     * counts.
     */
    private final boolean isUnsettled;

    private final boolean isSameTopology;
    private final Optional<Candidate> shown;
    private final List<Candidate> waiting;

    RunningVersionChoice(String groupId, Evidence evidence, ObservedHistory history) {
        this.groupId = groupId;
        this.evidence = evidence;
        this.history = history;
        newest = history.newest().filter(version -> version.storedAt().isAfter(evidence.pushedAt));
        stored = newest.flatMap(DescriptionVersion::partialTopology);
        PartialTopology assigned = evidence.seen.assigned().orElseThrow();
        isSameTopology = stored.filter(known -> PartialTopologies.mayBeSame(assigned, known))
                .isPresent();
        isUnsettled = !isSameTopology && isUnsettled(assigned);
        present = evidence.fromMetrics.addTo(evidence.seen.addTo(assigned), groupId);
        topology = isSameTopology
                ? withStored()
                : stored.filter(any -> isUnsettled).orElse(present);
        shown = newest.filter(version -> version.origin() == Origin.PUBLISHED).map(this::candidate);
        waiting = history.published().stream().map(this::candidate).toList();
    }

    private boolean isUnsettled(PartialTopology assigned) {
        SeenTopology seen = evidence.seen;
        boolean mayBeSameCode = assigned.classic()
                && seen.leader().isEmpty()
                && newest.filter(version -> evidence.members.contains(version.memberId()))
                        .isPresent();
        return mayBeSameCode
                || !seen.subscriptions().isEmpty()
                || !time().isAfter(newest.map(DescriptionVersion::storedAt).orElse(evidence.pushedAt));
    }

    private Instant time() {
        return evidence.seen.time().truncatedTo(ChronoUnit.MILLIS);
    }

    private PartialTopology withStored() {
        PartialTopology all =
                evidence.fromMetrics.addTo(PartialTopologies.merge(present, stored.orElseThrow()), groupId);
        return hasRestarted() && !present.outputs().isEmpty() ? PartialTopologies.withOutputsOf(all, present) : all;
    }

    private boolean hasRestarted() {
        return newest.filter(this::hasRestartedSince).isPresent();
    }

    private boolean hasRestartedSince(DescriptionVersion entry) {
        return !evidence.members.isEmpty() && !evidence.members.contains(entry.memberId());
    }

    private Candidate candidate(DescriptionVersion version) {
        StreamsGroupTopologyDescription description = version.description();
        return new Candidate(
                version,
                TopologyMatch.of(groupId, description, topology),
                TopologyMatch.missingNode(description, evidence.fromMetrics.nodes()));
    }

    /** Returns all that is known about the topics of the running version. */
    PartialTopology topology() {
        return topology;
    }

    /**
     * Returns the history as it should be stored.
     *
     * @param claimed the digest of a description whose publisher says that it is running
     */
    ObservedHistory history(Optional<String> claimed, Instant now) {
        if (isUnsettled && stored.isEmpty()) {
            return history;
        }
        Optional<Candidate> chosen = claimed.flatMap(this::waiting)
                .filter(candidate -> candidate.conflict().isEmpty())
                .or(this::choose);
        Optional<DescriptionVersion> description = chosen.map(Candidate::version);
        if (!continues()) {
            return history.withNext(DescriptionVersion.observed(topology, description, member(), time()));
        }
        DescriptionVersion running = newest.orElseThrow();
        Instant later =
                now.isAfter(running.storedAt()) ? now : running.storedAt().plusMillis(1);
        DescriptionVersion version = DescriptionVersion.observed(topology, description, member(), later);
        if (shown.isEmpty() || shown.equals(chosen)) {
            return history.withNewest(version);
        }
        // A description that only seemed to match may still be deployed later.
        boolean wasWrong = !shown.get().match.conflicts().isEmpty()
                && (isSameLeader() || !stored.orElseThrow().changelogsComplete());
        return wasWrong
                ? history.withNewest(version)
                        .withPublished(
                                DescriptionVersion.published(running.description(), running.principal(), member(), now))
                : history.withNext(version);
    }

    /** Returns whether the code of the newest version still runs. A subtopology appears when its pattern first matches. */
    private boolean continues() {
        return stored.isPresent()
                && (isSameTopology
                        || isUnsettled
                        || isSameLeader()
                        || shown.filter(each -> each.conflict().isEmpty() && each.doubts() <= formerDoubts(each))
                                .isPresent());
    }

    private int formerDoubts(Candidate candidate) {
        return TopologyMatch.of(groupId, candidate.version.description(), stored.orElseThrow())
                .doubts()
                .size();
    }

    private boolean isSameLeader() {
        String leader = evidence.seen.leader();
        return !leader.isEmpty()
                && newest.filter(version -> version.memberId().equals(leader)).isPresent();
    }

    /** Returns the member that stands for the running instances: their leader, if possible. */
    private String member() {
        String leader = evidence.seen.leader();
        Optional<String> former = newest.map(DescriptionVersion::memberId);
        // The stored outputs are those of the former member's time, until the new instances have written any.
        boolean hasFormerOutputs = isSameTopology
                && hasRestarted()
                && !topology.outputs().isEmpty()
                && present.outputs().isEmpty();
        if (former.isPresent() && (isUnsettled || hasFormerOutputs)) {
            return former.get();
        }
        // Any other member of a classic group may already run the next version, which has not been assigned yet.
        if (topology.classic()) {
            return leader.isEmpty() ? former.orElse("") : leader;
        }
        return former.filter(any -> !hasRestarted()).orElseGet(() -> anyOf(evidence.members));
    }

    static String anyOf(Set<String> members) {
        return members.stream().min(Comparator.naturalOrder()).orElse("");
    }

    private Optional<Candidate> choose() {
        Optional<Candidate> fitting = shown.filter(each -> each.conflict().isEmpty() && continues());
        if (fitting.isPresent()) {
            return best(waiting.stream().filter(each -> replaces(each, fitting.get())))
                    .or(() -> fitting);
        }
        Stream<Candidate> earlier = history.versions().stream()
                .filter(version -> version.origin() == Origin.PUBLISHED)
                .map(this::candidate);
        return best(Stream.concat(waiting.stream(), earlier)
                        .filter(each -> each.doubts() == 0 || hasRestartedSince(each.version)))
                .or(() -> shown.filter(each -> each.match.conflicts().isEmpty()));
    }

    /** Descriptions with the same topics look alike on the wire. The later one can only run after a restart. */
    private boolean replaces(Candidate next, Candidate current) {
        return next.doubts() < current.doubts()
                || (next.doubts() == current.doubts()
                        && next.version.storedAt().isAfter(current.version.storedAt())
                        && hasRestartedSince(next.version));
    }

    /** Returns the first of the candidates with the fewest doubts. */
    private static Optional<Candidate> best(Stream<Candidate> candidates) {
        return candidates
                .filter(each -> each.conflict().isEmpty())
                .reduce((first, other) -> other.doubts() < first.doubts() ? other : first);
    }

    private Optional<Candidate> waiting(String digest) {
        return waiting.stream().filter(each -> each.has(digest)).findFirst();
    }

    /** Returns a clause that says why a waiting description cannot be running. */
    Optional<String> conflict(String digest) {
        return waiting(digest).flatMap(Candidate::conflict);
    }

    /** Returns a clause that says why a waiting description may not be running. */
    Optional<String> doubt(String digest) {
        return waiting(digest).flatMap(each -> each.match.doubts().stream().findFirst());
    }

    /** Returns a clause that says how the description that is shown, or else the newest one, differs from what runs. */
    Optional<String> mismatch() {
        if (shown.isPresent()) {
            return shown.get().conflict();
        }
        return waiting.stream()
                .findFirst()
                .or(() -> history.versions().stream()
                        .filter(version -> version.origin() == Origin.PUBLISHED)
                        .findFirst()
                        .map(this::candidate))
                .flatMap(each ->
                        each.conflict().or(() -> each.match.doubts().stream().findFirst()));
    }
}
