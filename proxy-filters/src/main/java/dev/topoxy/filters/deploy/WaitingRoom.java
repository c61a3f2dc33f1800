package dev.topoxy.filters.deploy;

import dev.topoxy.filters.group.Instance;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members of one group whose joins the proxy holds back during a deployment, and the new application versions that
 * they belong to. Parameters named {@code now} are on the clock of {@link RollingDeployments#nanoTime}. Thread-safe.
 */
final class WaitingRoom {

    private static final int MAX_MEMBERS = 1_000;
    private static final int MAX_VERSIONS = 4;

    private final Map<String, WaitingMember> members = new LinkedHashMap<>();
    private final List<NewVersion> versions = new ArrayList<>();

    /**
     * Returns a waiting member, unless its session has timed out. A silent member may have joined via another proxy.
     */
    synchronized Optional<WaitingMember> member(String memberId, long now) {
        return Optional.ofNullable(members.get(memberId)).filter(member -> !member.isGone(now));
    }

    /** Returns the review state of an application instance, if some of its members are waiting with this topology. */
    synchronized Optional<WaitingInstance> candidate(Instance instance, ByteBuffer topology, long now) {
        members.values().removeIf(member -> member.isGone(now));
        return candidates()
                .filter(each -> each.instance().equals(instance)
                        && each.serializedTopology().equals(topology))
                .findFirst();
    }

    /**
     * Returns this room's copy of a serialized topology, so that equal topologies are kept only once. Returns the
     * argument if the room has no copy.
     */
    synchronized ByteBuffer share(ByteBuffer topology) {
        return topologies().filter(topology::equals).findFirst().orElse(topology);
    }

    /** Adds a member, or replaces it if it joins again. Returns false if there are too many members. */
    synchronized boolean add(WaitingMember member) {
        if (members.size() >= MAX_MEMBERS && !members.containsKey(member.id())) {
            return false;
        }
        members.put(member.id(), member);
        return true;
    }

    synchronized void remove(WaitingMember member) {
        members.remove(member.id(), member);
    }

    synchronized boolean isUnused() {
        return members.isEmpty() && versions.isEmpty();
    }

    /**
     * Returns the version that a waiting instance belongs to, and adds the version if it is new. Other versions without
     * waiting members are removed first. Returns empty if too many other versions are in progress.
     */
    synchronized Optional<NewVersion> version(
            WaitingInstance candidate, Optional<String> digest, Duration timeout, long now) {
        NewVersion.Key key = new NewVersion.Key(candidate.serializedTopology(), digest);
        versions.removeIf(
                each -> !each.key().equals(key) && membersOf(each, now).isEmpty());
        if (versions.stream().noneMatch(each -> each.key().equals(key)) && versions.size() < MAX_VERSIONS) {
            versions.add(new NewVersion(candidate.groupId(), key, candidate.timeoutStart(), timeout));
        }
        Optional<NewVersion> version =
                versions.stream().filter(each -> each.key().equals(key)).findFirst();
        version.filter(each -> membersOf(each, now).isEmpty())
                .ifPresent(each -> each.startAttempt(candidate.timeoutStart(), timeout));
        return version;
    }

    private List<WaitingMember> membersOf(NewVersion version, long now) {
        return members.values().stream()
                .filter(member ->
                        !member.isGone(now) && member.candidate().version().equals(Optional.of(version)))
                .toList();
    }

    /** Returns the latest deployment that is in progress or has failed. */
    synchronized Optional<Deployment> view(long now) {
        return versions.stream()
                .flatMap(version -> version.view(membersOf(version, now)).stream())
                .reduce((earlier, later) -> later);
    }

    private Stream<WaitingInstance> candidates() {
        return members.values().stream().map(WaitingMember::candidate).distinct();
    }

    private Stream<ByteBuffer> topologies() {
        return Stream.concat(
                candidates().map(WaitingInstance::serializedTopology),
                versions.stream().map(version -> version.key().topology()));
    }
}
