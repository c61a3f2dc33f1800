package dev.topoxy.filters.description.store;

import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import dev.topoxy.filters.topology.diff.EarlierRuns;
import dev.topoxy.filters.topology.diff.StoresAndInputs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The deployments in a group's history, newest first. After the versions A, B, A and B, the history has two versions, and
 * this log has four entries: 1 to 2 again, the rollback from 2 to 1, 1 to 2, and the first sight of 1.
 *
 * <p>A deployment is stored with the version that it started, and is dropped with it.
 */
public record DeploymentLog(List<Entry> entries) {

    /** The most deployments that a version keeps: its first one, and the latest. A crash loop has many more. */
    static final int MAX_PER_VERSION = 10;

    /** A deployment with the version that it started. */
    public record Entry(DescriptionVersion version, StoredDeployment stored) {

        public Instant time() {
            return stored.time();
        }

        /** Returns the number of the version that was replaced, which the history may no longer have. */
        public Optional<Integer> from() {
            return stored.from();
        }

        public DeploymentKind kind() {
            return DeploymentKind.of(
                    from(), version.number(), !version.deployments().get(0).equals(stored));
        }
    }

    /** @param versions in the order of {@link VersionLists} */
    static DeploymentLog of(List<DescriptionVersion> versions) {
        // The list says which version is current, whatever the clocks of its writers showed.
        Comparator<Entry> newestFirst = Comparator.comparing((Entry each) ->
                        each.version.equals(versions.get(0)) && each.time().equals(each.version.storedAt()))
                .thenComparing(Entry::time)
                .reversed();
        return new DeploymentLog(versions.stream()
                .flatMap(version -> version.deployments().stream().map(each -> new Entry(version, each)))
                .sorted(newestFirst)
                .toList());
    }

    /** Returns the deployments of one version, newest first. None if it has not run. */
    public Stream<Entry> of(DescriptionVersion version) {
        return entries.stream().filter(each -> each.version.equals(version));
    }

    /** Returns the versions that had run before a deployment, starting with the latest. */
    public List<DescriptionVersion> runBefore(Entry deployment) {
        return entries.stream()
                .skip(entries.indexOf(deployment) + 1L)
                .map(Entry::version)
                .distinct()
                .toList();
    }

    /**
     * Returns the past by which a deployment is judged: as it was recorded then, or else as far as the history has it.
     *
     * @param read reads an earlier version
     */
    public EarlierRuns pastOf(Entry deployment, Function<DescriptionVersion, StoresAndInputs> read) {
        List<DescriptionVersion> earlier = runBefore(deployment).stream()
                .filter(each -> !deployment.from().equals(Optional.of(each.number())))
                .toList();
        boolean hasRun = earlier.stream().anyMatch(each -> each.digest().equals(deployment.version.digest()));
        return deployment
                .stored
                .earlierRuns()
                .flatMap(EarlierRunsJson::read)
                .map(runs -> EarlierRuns.of(hasRun, runs, Function.identity()))
                .orElseGet(() -> EarlierRuns.of(hasRun, earlier, read));
    }

    /** Returns the versions with the past recorded in the newest deployment. Unpacks descriptions, one at a time. */
    static List<DescriptionVersion> withPastOfNewest(String groupId, List<DescriptionVersion> versions) {
        DeploymentLog log = of(versions);
        Optional<Entry> newest = log.entries.stream()
                .findFirst()
                .filter(each -> each.stored.earlierRuns().isEmpty());
        Optional<DescriptionVersion> from = versions.stream()
                .filter(each -> newest.flatMap(Entry::from).equals(Optional.of(each.number())))
                .findFirst();
        if (newest.isEmpty() || from.isEmpty()) {
            return versions;
        }
        StoresAndInputs running = from.get().storesAndInputs(groupId);
        StoresAndInputs next = versions.get(0).storesAndInputs(groupId);
        if (!running.isKnown() || !next.isKnown()) {
            return versions;
        }
        List<StoresAndInputs> past =
                log.pastOf(newest.get(), each -> each.storesAndInputs(groupId)).relevantTo(running, next);
        List<DescriptionVersion> changed = new ArrayList<>(versions);
        changed.set(
                0, versions.get(0).with(newest.get().stored.withEarlierRuns(Optional.of(EarlierRunsJson.write(past)))));
        return changed;
    }

    /**
     * Returns the versions with a deployment for each start that their times show. This adds the deployment of a version
     * that has just become current, and those that a release up to 0.10.0 did not store.
     *
     * @param versions numbered, in the order of {@link VersionLists}
     */
    static List<DescriptionVersion> completed(List<DescriptionVersion> versions) {
        List<DescriptionVersion> hidingRuns = versions.stream()
                .filter(each -> each.hasReturned() && !each.wasDeployedAt(each.storedAt()))
                .toList();
        return IntStream.range(0, versions.size())
                .mapToObj(index -> completed(versions, index, hidingRuns))
                .toList();
    }

    /** @param hidingRuns the versions that may have run at any time between their first and their last start */
    private static DescriptionVersion completed(
            List<DescriptionVersion> versions, int index, List<DescriptionVersion> hidingRuns) {
        DescriptionVersion version = withoutUndone(versions.get(index));
        Instant first = version.firstStoredAt();
        if (version.hasReturned()
                && version.deployments().stream()
                        .allMatch(each -> each.time().equals(versions.get(index).storedAt()))) {
            Optional<DescriptionVersion> from = VersionLists.lastStartedBefore(versions, first);
            version = version.with(inferred(first, from, hidingRuns));
        }
        if (!version.wasDeployedAt(version.storedAt())) {
            Optional<DescriptionVersion> from = VersionLists.previous(versions, index);
            version = withoutSameReturn(version, from)
                    .with(inferred(version.storedAt(), from, index == 0 ? List.of() : hidingRuns));
        }
        return version;
    }

    /**
     * Drops the last recorded return of a version if the version that it replaced has not run since. Two proxies have then
     * stored one deployment, and a merge by 0.10.0 has kept the time of the other.
     */
    private static DescriptionVersion withoutSameReturn(DescriptionVersion version, Optional<DescriptionVersion> from) {
        List<StoredDeployment> all = version.deployments();
        int last = all.size() - 1;
        boolean isSame = last > 0
                && from.filter(each -> all.get(last).from().equals(Optional.of(each.number()))
                                && each.storedAt().isBefore(all.get(last).time()))
                        .isPresent();
        return isSame ? version.withDeployments(all.subList(0, last)) : version;
    }

    /** Drops the deployments that turned out not to be of this version, as after a description was withdrawn. */
    private static DescriptionVersion withoutUndone(DescriptionVersion version) {
        return version.origin() == Origin.PUSHED
                ? version
                : version.withDeployments(version.deployments().stream()
                        .filter(each -> !each.time().isBefore(version.firstStoredAt())
                                && !each.time().isAfter(version.storedAt()))
                        .toList());
    }

    private static StoredDeployment inferred(
            Instant time, Optional<DescriptionVersion> from, List<DescriptionVersion> hidingRuns) {
        boolean isCertain = hidingRuns.stream()
                .filter(each -> !from.equals(Optional.of(each)))
                .noneMatch(each ->
                        each.firstStoredAt().isBefore(time) && each.storedAt().isAfter(time));
        return new StoredDeployment(time, from.filter(any -> isCertain).map(DescriptionVersion::number));
    }

    /**
     * Returns the versions of a changed history. A deployment that came from one that was undone, such as that of a
     * withdrawn description, now comes from the one before that.
     */
    static List<DescriptionVersion> corrected(List<DescriptionVersion> before, List<DescriptionVersion> after) {
        DeploymentLog old = of(before);
        DeploymentLog changed = of(after);
        return after.stream()
                .map(version -> version.withDeployments(version.deployments().stream()
                        .map(each -> {
                            Optional<Integer> from = changed.numberBefore(each.time());
                            boolean isUndone =
                                    old.numberBefore(each.time()).equals(each.from()) && !from.equals(each.from());
                            return isUndone ? new StoredDeployment(each.time(), from) : each;
                        })
                        .toList()))
                .toList();
    }

    private Optional<Integer> numberBefore(Instant time) {
        return entries.stream()
                .filter(each -> each.time().isBefore(time))
                .findFirst()
                .map(each -> each.version.number());
    }

    /** Returns a version with at most {@link #MAX_PER_VERSION} deployments. */
    static DescriptionVersion limited(DescriptionVersion version) {
        List<StoredDeployment> kept = new ArrayList<>(version.deployments());
        while (kept.size() > MAX_PER_VERSION) {
            kept.remove(kept.get(1).time().equals(version.storedAt()) ? 2 : 1);
        }
        return version.withDeployments(kept);
    }
}
