package dev.topoxy.filters.description.store;

import dev.topoxy.filters.description.store.DescriptionVersion.Origin;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Everything that a description store keeps about the topology of one streams group. This includes the versions of the
 * topology that have run, and the versions that Topoxy's review of a deployment has rejected. A description store reads
 * and writes this document as a whole. Immutable.
 *
 * <p>If a later release has stored a document in a format that this one cannot read, the {@code kafka} store shows no
 * descriptions for the group. The {@code file} store cannot store any, until the proxy is upgraded or the file is moved
 * away.
 *
 * @param groupId the group
 * @param lastSeen the last time at which the group is known to have been alive; the group may have been alive later
 * @param versions the descriptions that members have sent ("pushed"), in the order of {@link VersionLists}. The list is
 *     never empty: it has a placeholder if no member has pushed a description. Releases up to 0.4.0 may have stored a
 *     description several times. These entries are combined when the current version changes.
 * @param rejected the last distinct versions that were rejected, newest first. When the document is too large, rejected
 *     versions are dropped before any of {@code versions}.
 * @param observed the versions that Topoxy has seen running without a push, or that users have published through the
 *     API
 * @param lastNumber the highest number that a version has had, see {@link VersionNumbers}
 * @param unknown the JSON fields that a later Topoxy release has written, and this release does not know
 */
public record GroupDocument(
        String groupId,
        Instant lastSeen,
        List<DescriptionVersion> versions,
        List<RejectedVersion> rejected,
        ObservedHistory observed,
        int lastNumber,
        UnknownFields unknown) {

    /** Maximum number of rejected versions. */
    static final int MAX_REJECTED = 3;

    /** Gives a number and a deployment to each version that has run and lacks them. */
    public GroupDocument {
        rejected = List.copyOf(rejected);
        if (versions.isEmpty()) {
            throw new IllegalArgumentException("a document needs at least one version");
        }
        List<DescriptionVersion> all =
                DeploymentLog.completed(VersionNumbers.assigned(allOf(versions, observed), lastNumber));
        versions = pushedOf(all, versions);
        observed = observedOf(all, observed);
        lastNumber = Math.max(lastNumber, VersionNumbers.highest(all));
    }

    /** Creates a document with only versions that clients have pushed. */
    public GroupDocument(
            String groupId, Instant lastSeen, List<DescriptionVersion> versions, List<RejectedVersion> rejected) {
        this(groupId, lastSeen, versions, rejected, ObservedHistory.NONE, VersionNumbers.NONE, UnknownFields.NONE);
    }

    /** Creates a document without rejected versions. */
    public GroupDocument(String groupId, Instant lastSeen, List<DescriptionVersion> versions) {
        this(groupId, lastSeen, versions, List.of());
    }

    /** Returns the document of a group with its first description. */
    static GroupDocument of(String groupId, DescriptionVersion first) {
        return new GroupDocument(groupId, first.storedAt(), List.of(first));
    }

    /** Returns the versions that have run, whether they were pushed or observed, newest first. */
    public List<DescriptionVersion> allVersions() {
        return allOf(versions, observed);
    }

    private static List<DescriptionVersion> allOf(List<DescriptionVersion> versions, ObservedHistory observed) {
        List<DescriptionVersion> all = new ArrayList<>(versions);
        all.removeIf(DescriptionVersion::isPlaceholder);
        int at = 0;
        for (DescriptionVersion version : observed.versions()) {
            while (at < all.size() && !version.storedAt().isAfter(all.get(at).storedAt())) {
                at++;
            }
            all.add(at++, version);
        }
        return all;
    }

    /** Returns the pushed ones of all versions, with the placeholders of their former list. */
    private static List<DescriptionVersion> pushedOf(List<DescriptionVersion> all, List<DescriptionVersion> former) {
        Iterator<DescriptionVersion> pushed =
                all.stream().filter(each -> each.origin() == Origin.PUSHED).iterator();
        return former.stream()
                .map(each -> each.isPlaceholder() ? each : pushed.next())
                .toList();
    }

    private static ObservedHistory observedOf(List<DescriptionVersion> all, ObservedHistory former) {
        return new ObservedHistory(
                former.changedAt(),
                all.stream().filter(each -> each.origin() != Origin.PUSHED).toList(),
                former.published());
    }

    /** Returns the document with each of {@link #allVersions} replaced by the entry at the same index. */
    private GroupDocument withAll(List<DescriptionVersion> all, int newLastNumber) {
        return new GroupDocument(
                groupId,
                lastSeen,
                pushedOf(all, versions),
                rejected,
                observedOf(all, observed),
                newLastNumber,
                unknown);
    }

    /** Returns the digests of the descriptions that members have pushed. */
    public Set<String> digests() {
        return versions.stream()
                .filter(version -> !version.isPlaceholder())
                .map(DescriptionVersion::digest)
                .collect(Collectors.toSet());
    }

    boolean isEmpty() {
        return allVersions().isEmpty()
                && rejected.isEmpty()
                && observed.isEmpty()
                && unknown.equals(UnknownFields.NONE);
    }

    /** Returns the version with a number, if the history still has it. */
    public Optional<DescriptionVersion> numbered(int number) {
        return allVersions().stream().filter(each -> each.number() == number).findFirst();
    }

    /** Returns the number that a description has if it is pushed next: the one that it had, or else the next one. */
    public int numberIfPushed(String digest) {
        return versions.stream()
                .filter(each -> !each.isPlaceholder() && each.digest().equals(digest))
                .mapToInt(DescriptionVersion::number)
                .min()
                .orElse(lastNumber + 1);
    }

    public DeploymentLog deployments() {
        return DeploymentLog.of(allVersions());
    }

    /**
     * Returns the last stored version that ran before the latest deployment of the given one. For a version that has not
     * run, that is the newest one.
     */
    public Optional<DescriptionVersion> previous(DescriptionVersion version) {
        List<DescriptionVersion> all = allVersions();
        int index = all.indexOf(version);
        if (index < 0) {
            return all.stream().findFirst();
        }
        return version.deploymentAt(version.storedAt())
                .flatMap(StoredDeployment::from)
                .flatMap(this::numbered)
                .or(() -> VersionLists.previous(all, index));
    }

    /** Returns the pushed version that became current last. */
    public DescriptionVersion current() {
        return versions.get(0);
    }

    /** Returns the newest version with the given id. */
    public Optional<DescriptionVersion> at(Uuid id) {
        return versions.stream().filter(version -> version.id().equals(id)).findFirst();
    }

    /**
     * Returns the version that was running at the time of a rejection. Returns empty if the history no longer has that
     * version.
     */
    public Optional<DescriptionVersion> runningAt(RejectedVersion rejection) {
        Instant time = rejection.version().storedAt();
        return allVersions().stream()
                .filter(version -> rejection
                        .runningDigest()
                        .map(version.digest()::equals)
                        .orElse(!version.storedAt().isAfter(time)))
                .findFirst();
    }

    /** Returns the rejections for a changed history, so that each still names the version that was running. */
    private List<RejectedVersion> rejectedFor(GroupDocument changed) {
        return rejected.stream()
                .map(each -> {
                    var named = new RejectedVersion(
                            each.version(), each.reason(), runningAt(each).map(DescriptionVersion::digest));
                    Optional<DescriptionVersion> running = changed.runningAt(named);
                    boolean needsName = named.runningDigest().isPresent()
                            && running.filter(DescriptionVersion::hasReturned).isPresent()
                            && !running.equals(changed.runningAt(each));
                    return needsName ? named : each;
                })
                .toList();
    }

    /**
     * Returns the document with a rejected version added. If the same description was already rejected while the same
     * version was running, the document stays unchanged, so that a crash loop causes no writes. If a different version
     * is running by now, the rejected version gets the new time and reason.
     */
    GroupDocument with(RejectedVersion rejection) {
        boolean isKnown = rejected.stream()
                .filter(known ->
                        known.version().digest().equals(rejection.version().digest()))
                .anyMatch(known -> runningAt(known).equals(runningAt(rejection)));
        return isKnown ? this : withOnly(versions, newestOf(List.of(rejection), rejected));
    }

    private GroupDocument withOnly(List<DescriptionVersion> newVersions, List<RejectedVersion> newRejected) {
        return new GroupDocument(groupId, lastSeen, newVersions, newRejected, observed, lastNumber, unknown);
    }

    /** Returns the document after a version was seen or a description was published or withdrawn. */
    GroupDocument with(ObservedHistory changed) {
        GroupDocument after = withHistory(versions, changed);
        return after.withAll(DeploymentLog.corrected(allVersions(), after.allVersions()), after.lastNumber);
    }

    /** Records what the newest deployment has found in its stores. Call this before old versions are dropped. */
    GroupDocument withPastOfNewestDeployment() {
        return withAll(DeploymentLog.withPastOfNewest(groupId, allVersions()), lastNumber);
    }

    /** Returns the document with at most these numbers of pushed and of other versions, and limited deployments. */
    GroupDocument keeping(int pushed, int unpushed) {
        GroupDocument shorter = withHistory(versions.stream().limit(pushed).toList(), observed.limited(unpushed));
        return shorter.withAll(
                shorter.allVersions().stream().map(DeploymentLog::limited).toList(), lastNumber);
    }

    private GroupDocument withHistory(List<DescriptionVersion> pushed, ObservedHistory unpushed) {
        var changed = new GroupDocument(groupId, lastSeen, pushed, List.of(), unpushed, lastNumber, unknown);
        return changed.withOnly(changed.versions, rejectedFor(changed));
    }

    /** Returns the newest entries of two lists of rejected versions. Each description appears only once. */
    private static List<RejectedVersion> newestOf(List<RejectedVersion> some, List<RejectedVersion> others) {
        Map<String, RejectedVersion> byDigest = new LinkedHashMap<>();
        Stream.concat(some.stream(), others.stream())
                .sorted(Comparator.comparing(
                                (RejectedVersion each) -> each.version().storedAt())
                        .reversed())
                .forEachOrdered(each -> byDigest.putIfAbsent(each.version().digest(), each));
        return byDigest.values().stream().limit(MAX_REJECTED).toList();
    }

    /**
     * Returns the document after another push. Only a description that the history lacks adds a version. The current one
     * just gets the new ids, and an earlier one becomes current again.
     *
     * @param keep the maximum number of versions in the result, at least 1
     */
    public GroupDocument with(DescriptionVersion version, int keep) {
        List<DescriptionVersion> after = new ArrayList<>(versions);
        after.removeIf(DescriptionVersion::isPlaceholder);
        if (!current().isPlaceholder() && version.digest().equals(current().digest())) {
            after.set(0, current().withIdsOf(version));
        } else {
            after = VersionLists.withCurrent(version, after);
        }
        return withHistory(after, observed).keeping(keep, observed.length()).seen(version.storedAt());
    }

    /**
     * Returns the document for a group that no longer exists. The document keeps all versions, but no version is served
     * as the group's current description.
     */
    GroupDocument retired() {
        List<DescriptionVersion> after = new ArrayList<>(versions);
        after.set(0, current().retired());
        return withOnly(after, rejected);
    }

    /**
     * Merges this document with an earlier document that the writer of this document had not seen. The result has the
     * versions of both, each once.
     *
     * <p>The newest version of this document stays the newest. The exception is a version that the earlier document had
     * already replaced: the newest version of the earlier document then stays the newest. The versions of the earlier
     * document keep their numbers.
     *
     * @param keep the maximum number of versions in the result; ignored if this document already has more
     */
    public GroupDocument mergedWith(GroupDocument earlier, int keep) {
        return numberedAfter(earlier).joinedWith(earlier, keep);
    }

    /** Like {@link #mergedWith}, for two documents of which one is already {@link #numberedAfter} the other. */
    public GroupDocument joinedWith(GroupDocument earlier, int keep) {
        var merged = new GroupDocument(
                        groupId,
                        later(lastSeen, earlier.lastSeen),
                        pushedWith(earlier),
                        List.of(),
                        observed.mergedWith(earlier.observed),
                        Math.max(lastNumber, earlier.lastNumber),
                        unknown.mergedWith(earlier.unknown))
                .keeping(Math.max(keep, versions.size()), Math.max(keep, observed.length()));
        return merged.withOnly(merged.versions, newestOf(earlier.rejectedFor(merged), rejectedFor(merged)));
    }

    /** Returns this document with numbers that agree with those of another document of the group. */
    public GroupDocument numberedAfter(GroupDocument earlier) {
        List<DescriptionVersion> own = allVersions();
        List<DescriptionVersion> others = earlier.allVersions();
        int lastOfGone = numbered(lastNumber).isPresent() ? VersionNumbers.NONE : lastNumber;
        GroupDocument renumbered = withAll(
                own.stream()
                        .map(each -> VersionNumbers.yielding(each, lastNumber, others, earlier.lastNumber))
                        .toList(),
                Math.max(lastOfGone, earlier.lastNumber));
        List<DescriptionVersion> all = renumbered.allVersions();
        Map<Integer, Integer> newNumbers = new HashMap<>();
        for (int i = 0; i < own.size(); i++) {
            newNumbers.put(own.get(i).number(), all.get(i).number());
        }
        return withAll(
                all.stream()
                        .map(version -> version.withDeployments(version.deployments().stream()
                                .map(each -> each.renumbered(newNumbers))
                                .toList()))
                        .toList(),
                renumbered.lastNumber);
    }

    private List<DescriptionVersion> pushedWith(GroupDocument earlier) {
        boolean isOutdated = current().isPlaceholder()
                || (!current().covers(earlier.current())
                        && earlier.versions.stream().anyMatch(each -> each.covers(current())));
        List<DescriptionVersion> all = new ArrayList<>(versions);
        all.addAll(earlier.versions);
        all.removeIf(DescriptionVersion::isPlaceholder);
        all.sort(Comparator.comparing(DescriptionVersion::storedAt).reversed());
        List<DescriptionVersion> merged = new ArrayList<>(List.of(isOutdated ? earlier.current() : current()));
        for (DescriptionVersion version : all) {
            DescriptionVersion newer = merged.get(merged.size() - 1);
            // Two writers have stored the first start of one version. That is not a return.
            boolean isSameStart =
                    version.digest().equals(newer.digest()) && !version.hasReturned() && !newer.hasReturned();
            if (!isSameStart) {
                merged.add(withoutSameReturn(version, newer));
            } else if (version.storedAt().isBefore(newer.storedAt())) {
                merged.set(merged.size() - 1, version.withIdsOf(newer));
            }
        }
        return VersionLists.distinct(merged, DescriptionVersion::digest);
    }

    /** Drops the last deployment of a version if its neighbor in a merge is another writer's record of that deployment. */
    private static DescriptionVersion withoutSameReturn(DescriptionVersion version, DescriptionVersion newer) {
        boolean isSame = version.digest().equals(newer.digest())
                && !newer.wasDeployedAt(version.storedAt())
                && !version.wasDeployedAt(newer.storedAt());
        return isSame
                ? version.withDeployments(version.deployments().stream()
                        .filter(each -> !each.time().equals(version.storedAt()))
                        .toList())
                : version;
    }

    /** Returns whether both documents have the same versions and deployments in the same order, whoever has pushed them, and when. */
    public boolean hasSameVersionsAs(GroupDocument other) {
        return digests(versions).equals(digests(other.versions))
                && numbers().equals(other.numbers())
                && lastNumber == other.lastNumber
                && current().baseId().equals(other.current().baseId())
                && rejected.equals(other.rejected)
                && observed.equals(other.observed);
    }

    private List<Integer> numbers() {
        return deployments().entries().stream()
                .map(each -> each.version().number())
                .toList();
    }

    private static List<String> digests(List<DescriptionVersion> versions) {
        return versions.stream().map(DescriptionVersion::digest).toList();
    }

    /**
     * Returns a smaller document, for a write that was too large. Drops the oldest rejected version. If there is no
     * rejected version, drops the oldest entries of {@code observed}. If {@code observed} is empty too, drops the
     * oldest quarter of the pushed versions, but at least one version. The newest pushed version is always kept.
     */
    public GroupDocument shortened() {
        if (!rejected.isEmpty()) {
            return withOnly(versions, rejected.subList(0, rejected.size() - 1));
        }
        if (!observed.isEmpty()) {
            return withHistory(versions, observed.limited(observed.length() - 1));
        }
        int rest = versions.size() - Math.max(1, versions.size() / 4);
        return withOnly(versions.subList(0, Math.max(1, rest)), List.of());
    }

    /**
     * Drops old versions until the descriptions take at most {@code maxBytes} as JSON. Rejected versions are dropped
     * first. The newest pushed version is always kept.
     */
    GroupDocument trimmed(long maxBytes) {
        long bytes = 0;
        int fitting = 0;
        for (DescriptionVersion version : versions) {
            bytes += version.packed().jsonBytes();
            if (fitting > 0 && bytes > maxBytes) {
                return withOnly(versions.subList(0, fitting), List.of());
            }
            fitting++;
        }
        List<RejectedVersion> kept = new ArrayList<>();
        for (RejectedVersion rejection : rejected) {
            long more = rejection.version().packed().jsonBytes();
            if (bytes + more <= maxBytes) {
                bytes += more;
                kept.add(rejection);
            }
        }
        return withOnly(versions, kept);
    }

    /** Returns the size of all pushed descriptions as JSON, in bytes. */
    public long jsonBytes() {
        return Stream.concat(versions.stream(), rejected.stream().map(RejectedVersion::version))
                .mapToLong(version -> version.packed().jsonBytes())
                .sum();
    }

    /** Returns the document of a group that was alive at the given time. */
    public GroupDocument seen(Instant when) {
        return new GroupDocument(groupId, later(lastSeen, when), versions, rejected, observed, lastNumber, unknown);
    }

    /** Returns the ids and times that a description store keeps in memory for this document. */
    public GroupSummary summary() {
        List<DescriptionVersion> byFirstRun = VersionLists.inOrderOfFirstRuns(allVersions());
        return new GroupSummary(
                groupId,
                lastSeen,
                current().id(),
                current().baseId(),
                current().digest(),
                current().storedAt(),
                (int) versions.stream()
                        .filter(version -> !version.isPlaceholder())
                        .count(),
                GroupSummary.Numbering.of(current(), byFirstRun),
                GroupSummary.Observed.of(observed, byFirstRun),
                lastNumber);
    }

    private static Instant later(Instant one, Instant other) {
        return other.isAfter(one) ? other : one;
    }
}
