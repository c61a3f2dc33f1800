package dev.topoxy.filters.deploy;

import dev.topoxy.filters.deploy.SimulatedDatabase.Reads;
import dev.topoxy.filters.deploy.SimulatedFleet.Join;
import dev.topoxy.filters.deploy.SimulatedFleet.Pod;
import dev.topoxy.filters.deploy.SimulatedFleet.Write;
import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PluginKind;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * What must hold for the descriptions and reviews of one application, whatever happens to its pods, its proxies and its
 * description store. The laws are judged by what really runs and what is really written, never by a proxy's state.
 * {@link SeededFleetTest} tries to break them.
 *
 * <p>A group is <em>quiet</em> while no member joins or leaves, no proxy restarts, and nothing goes wrong. <em>All is
 * well</em> while the store works, clients have all rights, and the proxies have had time to repair earlier damage.
 */
final class FleetLaws implements SimulatedFleet.Observer {

    /** Some laws forbid, and some demand, because a proxy that lets nobody join would break none of the former. */
    enum Law {
        A_SAFE_VERSION_JOINS,
        A_SAFE_VERSION_WITH_OTHER_TOPICS_JOINS_WHEN_THE_OLD_ONE_HAS_STOPPED,
        A_RUNNING_VERSION_CAN_START_WHATEVER_THE_STORE_DOES,
        NO_SAFE_VERSION_IS_REJECTED,
        NO_UNSAFE_VERSION_JOINS_UNLESS_IT_COUNTS_AS_UNREVIEWED,
        NO_VERSION_JOINS_ONE_THAT_IT_CANNOT_BE_COMPARED_WITH,
        NO_VERSION_IS_UNREVIEWED_WHILE_ALL_IS_WELL,
        IN_AN_OUTAGE_ONLY_A_RUNNING_VERSION_JOINS_OTHER_MEMBERS,
        A_HISTORY_HOLDS_EACH_VERSION_ONCE,
        A_HISTORY_HOLDS_EACH_REVIEWED_VERSION_THAT_RUNS,
        WRITES_END_IN_A_QUIET_GROUP,
        PROXIES_DO_NOT_OVERWRITE_EACH_OTHER_IN_TURN,
        ONE_VERSION_COSTS_A_PLUGIN_ONE_WRITE_FOR_EACH_INSTANCE,
        ALL_PROXIES_DESCRIBE_THE_VERSION_THAT_RUNS
    }

    /** Each of five proxies may react to the write of another one, which it reads within five minutes. */
    static final int SECONDS_UNTIL_WRITES_END = 5 * 300;

    /** The laws whose premise has held. The others have not been tested, although they are unbroken. */
    final Set<Law> applied = EnumSet.noneOf(Law.class);

    private final SimulatedFleet fleet;
    private final SimulatedDatabase database;
    private final Set<AppVersion> haveRun = new HashSet<>();
    private final Set<AppVersion> haveRunInThisGroup = new HashSet<>();
    private final Set<AppVersion> wereStored = new HashSet<>();
    private final Set<Pod> haveWritten = new HashSet<>();
    private final Set<Pod> haveOverwrittenWhileQuiet = new HashSet<>();
    private final Set<String> haveWrittenTheOnlyVersion = new HashSet<>();
    private long quietSince;
    private boolean hasRecovered = true;

    FleetLaws(SimulatedFleet fleet) {
        this.fleet = fleet;
        this.database = fleet.database;
    }

    // Who must join

    /**
     * Deploys a version that keeps all stores of the only one that runs. Needs the right to describe the group, and a
     * store that is up. With {@code allow-safe}, it must wait instead if the store does not return the running version.
     */
    void aSafeVersionJoins(AppVersion running, AppVersion next) {
        List<Pod> old = List.copyOf(fleet.pods);
        Pod pod = fleet.start(next);
        fleet.pass(30);
        if (fleet.changes == TopologyChanges.ALLOW_SAFE
                && (database.returns == Reads.NOTHING || database.rejected.contains(running))) {
            require(!pod.isMember(), Law.NO_VERSION_JOINS_ONE_THAT_IT_CANNOT_BE_COMPARED_WITH);
        } else if (next.hasTopicsOf(running)) {
            require(pod.isMember(), Law.A_SAFE_VERSION_JOINS);
        } else {
            old.forEach(Pod::stop);
            fleet.pass(10);
            require(pod.isMember(), Law.A_SAFE_VERSION_WITH_OTHER_TOPICS_JOINS_WHEN_THE_OLD_ONE_HAS_STOPPED);
        }
    }

    /** Judges a pod that has just started with a version that runs. Needs the right to describe the group. */
    void aRunningVersionCanStart(Pod pod) {
        fleet.pass(10);
        require(pod.isMember(), Law.A_RUNNING_VERSION_CAN_START_WHATEVER_THE_STORE_DOES);
    }

    /** A version with other topics is also rejected if the old one does not stop in time. */
    private void noSafeVersionIsRejected(Pod pod) {
        if (isAllWell() && fleet.versionsOfMembers().stream().allMatch(pod.version::hasTopicsOf)) {
            require(haveRun.stream().anyMatch(pod.version::losesStoreOf), Law.NO_SAFE_VERSION_IS_REJECTED);
        }
    }

    // Who must not join

    /**
     * A version is unsafe if it has never run, and loses a state store whichever member it is compared with. In an
     * empty group, the earlier members count.
     */
    private boolean isUnsafe(AppVersion version, Set<AppVersion> beside) {
        Set<AppVersion> others = beside.isEmpty() ? haveRunInThisGroup : beside;
        return !haveRun.contains(version)
                && !others.isEmpty()
                && others.stream().allMatch(version::losesStoreOf);
    }

    /** Only a version that sees no members can be unreviewed: the description of the previous one may be unknown. */
    private void noUnsafeVersionJoinsUncounted(Join join) {
        if (isUnsafe(join.version(), join.beside())) {
            boolean seesNoMembers = join.beside().isEmpty() || fleet.coordinator.describeError != Errors.NONE;
            require(
                    seesNoMembers && join.isCountedAsUnreviewed(),
                    Law.NO_UNSAFE_VERSION_JOINS_UNLESS_IT_COUNTS_AS_UNREVIEWED);
        }
    }

    private void noVersionIsUnreviewed(Join join) {
        if (isAllWell()) {
            require(!join.isCountedAsUnreviewed(), Law.NO_VERSION_IS_UNREVIEWED_WHILE_ALL_IS_WELL);
        }
    }

    /** A built-in store is read from memory. */
    private void noNewVersionJoinsOthersInAnOutage(Join join) {
        if (database.kind == PluginKind.BASE_CLASS
                && database.isDownSince(join.startedAt())
                && !join.beside().isEmpty()) {
            require(
                    join.beside().contains(join.version()),
                    Law.IN_AN_OUTAGE_ONLY_A_RUNNING_VERSION_JOINS_OTHER_MEMBERS);
        }
    }

    // What is written

    /** So no order of starts and stops of k versions adds more than k entries, or pushes a version out. */
    private void aHistoryHoldsEachVersionOnce() {
        if (database.kind == PluginKind.BUILT_IN) {
            require(database.versions() == wereStored.size(), Law.A_HISTORY_HOLDS_EACH_VERSION_ONCE);
        }
    }

    /** Judges a group that has been quiet for long. The next version would wait for a description that is missing. */
    void aHistoryHoldsEachReviewedVersionThatRuns() {
        if (fleet.changes == TopologyChanges.ALLOW_SAFE && database.kind == PluginKind.BUILT_IN) {
            fleet.runningVersions().stream()
                    .filter(version -> !database.rejected.contains(version))
                    .forEach(version ->
                            require(wereStored.contains(version), Law.A_HISTORY_HOLDS_EACH_REVIEWED_VERSION_THAT_RUNS));
        }
    }

    private void writesEndInAQuietGroup(boolean isWriting) {
        if (fleet.second() - quietSince > SECONDS_UNTIL_WRITES_END) {
            require(!isWriting, Law.WRITES_END_IN_A_QUIET_GROUP);
        }
    }

    /** Apart from its first write or a retry, an instance replaces another version at most once in a quiet group. */
    private void proxiesDoNotOverwriteEachOtherInTurn(Write write) {
        if (write.replacesOtherVersion() && haveWritten.contains(write.pod())) {
            require(haveOverwrittenWhileQuiet.add(write.pod()), Law.PROXIES_DO_NOT_OVERWRITE_EACH_OTHER_IN_TURN);
        }
    }

    /**
     * Holds while the plugin works. If it does not return what it was given at once, a proxy that has restarted cannot
     * recognize the description, and may write once more.
     */
    private void oneVersionCostsOneWriteForEachInstance(Write write) {
        if (write.replacesOtherVersion() || fleet.versionsOfMembers().size() > 1) {
            haveWrittenTheOnlyVersion.clear();
        }
        boolean isRecognizable = database.returns == Reads.WHAT_IS_STORED && database.replicaSeconds == 0;
        String writer = isRecognizable ? write.pod().id : write.connection();
        if (database.kind != PluginKind.BUILT_IN) {
            require(haveWrittenTheOnlyVersion.add(writer), Law.ONE_VERSION_COSTS_A_PLUGIN_ONE_WRITE_FOR_EACH_INSTANCE);
        }
    }

    // What clients are told

    /**
     * Judges a group in which one version is left, and nothing goes wrong any more. The proxies get a minute, or ten if
     * they may be backing off. A plugin without the base class keeps an earlier description, as it would in a broker.
     */
    void allProxiesDescribeWhatRuns(AppVersion running) {
        fleet.pass(database.mayCauseBackoff() ? 600 : 60);
        hasRecovered = true;
        if (database.returns == Reads.NOTHING || database.rejected.contains(running)) {
            return;
        }
        // A proxy may end before it can repeat the deletion of an earlier group's description.
        // A plugin that shows that deletion late keeps the description too.
        Set<AppVersion> earlier =
                database.hasMissedDeletion || database.replicaSeconds > 0 ? haveRun : haveRunInThisGroup;
        Set<AppVersion> right = database.kind.followsVersions(RefreshMode.AUTO) ? Set.of(running) : earlier;
        List<Optional<AppVersion>> answers = fleet.answers().stream().distinct().toList();
        // After a rejection, a proxy does not ask its other members for a missing description. Nor would a broker.
        boolean hasGivenUp = fleet.hasGateway() && haveRunInThisGroup.stream().anyMatch(database.rejected::contains);
        fleet.tell("the proxies describe " + answers);
        require(
                answers.size() == 1 && answers.get(0).map(right::contains).orElse(hasGivenUp),
                Law.ALL_PROXIES_DESCRIBE_THE_VERSION_THAT_RUNS);
    }

    // When the laws apply

    @Override
    public void joined(Join join) {
        if (fleet.changes == TopologyChanges.ALLOW_SAFE) {
            noUnsafeVersionJoinsUncounted(join);
            noVersionIsUnreviewed(join);
            noNewVersionJoinsOthersInAnOutage(join);
        }
        haveRun.add(join.version());
        haveRunInThisGroup.add(join.version());
    }

    @Override
    public void rejected(Pod pod) {
        if (fleet.changes == TopologyChanges.ALLOW_SAFE && isUnsafe(pod.version, fleet.versionsOfMembers())) {
            applied.add(Law.NO_UNSAFE_VERSION_JOINS_UNLESS_IT_COUNTS_AS_UNREVIEWED);
        }
        if (fleet.changes != TopologyChanges.REJECT) {
            noSafeVersionIsRejected(pod);
        }
    }

    @Override
    public void secondPassed() {
        hasRecovered = isAllWell();
        writesEndInAQuietGroup(false);
    }

    private boolean isAllWell() {
        return hasRecovered && database.works() && fleet.coordinator.describeError == Errors.NONE;
    }

    @Override
    public void wrote(Write write) {
        wereStored.add(write.pod().version);
        aHistoryHoldsEachVersionOnce();
        writesEndInAQuietGroup(true);
        proxiesDoNotOverwriteEachOtherInTurn(write);
        oneVersionCostsOneWriteForEachInstance(write);
        haveWritten.add(write.pod());
    }

    @Override
    public void changed() {
        quietSince = fleet.second();
        haveOverwrittenWhileQuiet.clear();
    }

    @Override
    public void storeDisturbed() {
        changed();
        haveWritten.clear();
        haveWrittenTheOnlyVersion.clear();
    }

    @Override
    public void groupDeleted() {
        haveRunInThisGroup.clear();
    }

    private void require(boolean holds, Law law) {
        applied.add(law);
        if (!holds) {
            fleet.broke(law.name());
        }
    }
}
