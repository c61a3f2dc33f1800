package dev.topoxy.monitor.model.deployment;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.deploy.Deployment;
import dev.topoxy.filters.deploy.Deployment.State;
import dev.topoxy.filters.deploy.KnownDeployments;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.deploy.TopologyChanges;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.fleet.SharedSection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Combines the deployments at all proxies of a fleet, so that each proxy shows what a single gateway would. Thread-safe.
 *
 * <ul>
 *   <li>A version waits for as long as a proxy reports that. Its members are those at all proxies.
 *   <li>A failure is shown for as long as its proxy reports it. If that proxy is gone, as the pod of a rejected version
 *       soon is, the failure is shown for the time that the proxy would have kept it. A checkpoint carries it across a
 *       restart.
 *   <li>A failure ends early when any proxy reviews another attempt, such as the corrected version.
 * </ul>
 */
public final class FleetDeployments implements KnownDeployments {

    /**
     * The latest attempt to deploy a changed version through one proxy.
     *
     * @param time when the proxy last reviewed or rejected the version, or else when it began to wait
     * @param deployment empty if the attempt has succeeded, or was cancelled
     */
    record Attempt(Instant time, Optional<SharedDeployment> deployment) {

        boolean isWaiting() {
            return deployment.filter(each -> each.state() == State.WAITING).isPresent();
        }

        boolean hasFailed() {
            return deployment.isPresent() && !isWaiting();
        }
    }

    /** The value of {@code topology.changes} for a group, at a proxy that the group uses. */
    private record Setting(TopologyChanges changes) {}

    private final RollingDeployments here;
    private final StreamsGroups groups;
    private final Fleet fleet;
    private final Mode mode;
    private final ModelClock clock;
    private final SharedSection<Attempt> attempts;
    private final SharedSection<Setting> settings;

    /** The failures that were known before this proxy started. */
    private final BoundedMap<String, Attempt> restored;

    public FleetDeployments(
            RollingDeployments here, StreamsGroups groups, Fleet fleet, Mode mode, HeapShare share, ModelClock clock) {
        this.here = here;
        this.groups = groups;
        this.fleet = fleet;
        this.mode = mode;
        this.clock = clock;
        restored = new BoundedMap<>(share, RollingDeployments.EXPIRY, clock::nanoTime);
        attempts = fleet.share(
                "deployment",
                Attempt.class,
                new SharedSection.Source<>(here::groupIds, here::hasHeldJoins, this::attemptHere));
        settings = fleet.share("topologyChanges", Setting.class, new SharedSection.Source<>(this::settingHere));
    }

    /** Remembers failures across a restart of this proxy. The proxy that has rejected a version may be gone by then. */
    public void keepIn(Checkpoints checkpoints) {
        checkpoints.register(
                "deployment",
                Attempt.class,
                groupId -> fleet.isShared() ? failure(attempts(groupId)) : Optional.empty(),
                (groupId, saved, savedAt) -> {
                    if (saved.hasFailed() && isRecent(saved)) {
                        restored.tryPutQuietly(groupId, saved);
                    }
                });
    }

    @Override
    public Optional<Deployment> find(String groupId) {
        if (!attempts.isSent(groupId) && restored.get(groupId) == null) {
            return here.find(groupId);
        }
        List<Attempt> all = attempts(groupId);
        return failure(all)
                .flatMap(Attempt::deployment)
                .or(() -> waiting(all))
                .map(deployment -> deployment.toDeployment(groupId));
    }

    @Override
    public List<Deployment> all() {
        return Stream.of(here.groupIds(), attempts.groupIds(), restored.keys())
                .flatMap(ids -> ids.stream())
                .distinct()
                .flatMap(groupId -> find(groupId).stream())
                .toList();
    }

    private Optional<Attempt> attemptHere(String groupId) {
        Optional<Deployment> deployment = here.find(groupId);
        return Stream.concat(here.lastDecision(groupId).stream(), deployment.map(Deployment::since).stream())
                .max(Comparator.naturalOrder())
                .map(time -> new Attempt(time, deployment.map(SharedDeployment::of)));
    }

    /** Returns the attempts at all proxies, the latest first. Nothing waits at a proxy that is gone. */
    private List<Attempt> attempts(String groupId) {
        List<Attempt> all = new ArrayList<>(attemptHere(groupId).stream().toList());
        for (SharedSection.Snapshot<Attempt> snapshot : attempts.snapshots(groupId)) {
            Attempt attempt = snapshot.value();
            if (!snapshot.old()) {
                all.add(attempt);
            } else if (isRecent(attempt)) {
                all.add(attempt.isWaiting() ? new Attempt(attempt.time, Optional.empty()) : attempt);
            }
        }
        restored.find(groupId).filter(this::isRecent).ifPresent(all::add);
        all.sort(Comparator.comparing(Attempt::time).reversed());
        return all;
    }

    private boolean isRecent(Attempt attempt) {
        return attempt.time.plus(RollingDeployments.EXPIRY).isAfter(clock.instant());
    }

    private static Optional<Attempt> failure(List<Attempt> latestFirst) {
        return latestFirst.stream().findFirst().filter(Attempt::hasFailed);
    }

    /** Returns the deployment that has waited longest, and so expires first, with the waiting members of all proxies. */
    private static Optional<SharedDeployment> waiting(List<Attempt> attempts) {
        List<SharedDeployment> all = attempts.stream()
                .filter(Attempt::isWaiting)
                .flatMap(attempt -> attempt.deployment.stream())
                .sorted(Comparator.comparing(SharedDeployment::since))
                .toList();
        return all.stream()
                .findFirst()
                .map(first -> first.withNewMembers(
                        all.stream().flatMap(each -> each.newMembers().stream()).toList()));
    }

    /** Returns the value on which all proxies with members of the group agree. */
    @Override
    public Optional<TopologyChanges> setting(String groupId) {
        Optional<Setting> own = settingHere(groupId);
        if (own.isEmpty() && fleet.whyMembersAreMissing(groupId).isPresent()) {
            return Optional.empty();
        }
        List<Setting> values = SharedSection.both(own, settings.current(groupId)).stream()
                .distinct()
                .toList();
        if (values.isEmpty()) {
            return willUseThisProxy(groupId) ? here.setting(groupId) : Optional.empty();
        }
        return values.size() == 1 ? Optional.of(values.get(0).changes) : Optional.empty();
    }

    /** Returns whether a group without members can be expected to start through this proxy. */
    private boolean willUseThisProxy(String groupId) {
        return groups.knows(groupId) || (mode == Mode.GATEWAY && !fleet.isKnownElsewhere(groupId));
    }

    private Optional<Setting> settingHere(String groupId) {
        boolean hasMembers =
                groups.view(groupId).filter(group -> group.members() > 0).isPresent();
        return hasMembers || here.hasHeldJoins(groupId) ? here.setting(groupId).map(Setting::new) : Optional.empty();
    }
}
