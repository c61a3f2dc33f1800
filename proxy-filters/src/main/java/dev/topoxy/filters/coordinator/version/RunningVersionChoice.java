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
 * Decides which version of its topology a group is running, if the group's clients send no topology description. Users
 * can publish descriptions for such a group through the admin API. This class decides whether the traffic shows a new
 * version, and which published description to show for the running version. Each object makes one decision and stores
 * nothing.
 *
 * <p>Two versions with the same topics look alike in the traffic. But code only changes with a restart, and a restart
 * gives members new ids. So each entry of the group's topology history names a member that was running when the entry
 * was made. Once that member is gone, the application counts as restarted. The rules are:
 *
 * <ul>
 *   <li>A description is never chosen if it <em>conflicts</em> with the observed topology, for example by reading other
 *       topics. Among the rest, the description with the fewest <em>doubts</em> is preferred. A doubt is a weaker
 *       difference, such as a state store without a changelog topic. {@link TopologyMatch} finds conflicts and doubts.
 *   <li>A description is not chosen while the application only writes other topics than the description's outputs. One that
 *       is already shown stays, because a dead-letter topic may be the first topic that new instances write.
 *   <li>A description that matches just as well as the one being shown replaces that one only after a restart, or if
 *       the publisher says that the new description is running.
 *   <li>A task assignment does not start a new version while the members subscribe to different topics, or if the
 *       assignment is older than the newest stored version.
 * </ul>
 *
 * <p>Example: description 1 is shown, and member m1 runs. At 10:00 a build pipeline publishes description 2, which has
 * the same topics. The entry of description 2 names m1, so description 2 is not shown yet. At 10:05 the application
 * restarts, and its only member is m2. Description 2 then becomes the next version in the history.
 */
final class RunningVersionChoice {

    /**
     * The current observations of a group.
     *
     * @param seen the observed topology; its {@code assigned} component must be present
     * @param members the ids of the group's members
     * @param pushedAt when the newest description that a client of the group has sent was stored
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
     * Whether the assignment differs from the stored version, but does not prove that a new version runs. The stored
     * version then still counts as running.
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
                // The publisher may know of new instances that have not written anything yet.
                .filter(candidate -> otherOutputs(
                                candidate, evidence.seen.topics().outputs())
                        .isEmpty())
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

    /**
     * Returns whether the code of the newest stored version still runs. The observed topology may differ even so: a
     * subtopology only appears when its topic pattern first matches a topic.
     */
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

    /** Returns the id of the member to name in the history entry. For a classic group, that is normally the leader. */
    private String member() {
        String leader = evidence.seen.leader();
        Optional<String> former = newest.map(DescriptionVersion::memberId);
        // After a restart, the stored output topics still date from the former member, until the new instances write to
        // an output topic.
        boolean hasFormerOutputs = isSameTopology
                && hasRestarted()
                && !topology.outputs().isEmpty()
                && present.outputs().isEmpty();
        if (former.isPresent() && (isUnsettled || hasFormerOutputs)) {
            return former.get();
        }
        // In a classic group, a member other than the leader may already run the next version, whose topology has not
        // been assigned yet.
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

    /**
     * Returns whether a waiting description replaces the one being shown. Descriptions with the same topics look alike
     * in the traffic, so an equally good description must have been published later, and followed by a restart.
     */
    private boolean replaces(Candidate next, Candidate current) {
        return next.doubts() < current.doubts()
                || (next.doubts() == current.doubts()
                        && next.version.storedAt().isAfter(current.version.storedAt())
                        && hasRestartedSince(next.version));
    }

    /** Returns the first of the candidates with the fewest doubts. */
    private Optional<Candidate> best(Stream<Candidate> candidates) {
        return candidates
                .filter(each -> obstacle(each).isEmpty())
                .reduce((first, other) -> other.doubts() < first.doubts() ? other : first);
    }

    /** Returns a clause that says why a description cannot become the one that is shown. */
    private Optional<String> obstacle(Candidate candidate) {
        return candidate.conflict().or(() -> otherOutputs(candidate, topology.outputs()));
    }

    private Optional<String> otherOutputs(Candidate candidate, List<String> written) {
        return written.isEmpty()
                ? Optional.empty()
                : TopologyMatch.otherOutputs(groupId, candidate.version.description(), written);
    }

    private Optional<Candidate> waiting(String digest) {
        return waiting.stream().filter(each -> each.has(digest)).findFirst();
    }

    /** Returns a clause that says why a waiting description cannot be running. */
    Optional<String> conflict(String digest) {
        return waiting(digest).flatMap(this::obstacle);
    }

    /** Returns a clause that says why a waiting description may not be running. */
    Optional<String> doubt(String digest) {
        return waiting(digest).flatMap(each -> each.match.doubts().stream().findFirst());
    }

    /**
     * Returns a clause that says how a published description differs from the running topology. Checks the description
     * being shown, or else the newest published description.
     */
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
                        obstacle(each).or(() -> each.match.doubts().stream().findFirst()));
    }
}
