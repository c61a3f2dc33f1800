package dev.topoxy.monitor.round;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.judge.diagnosis.Problem.Kind;
import dev.topoxy.monitor.observe.offset.GroupDeletion;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Holds the result of the latest diagnosis (the {@link Verdict}) of each application of a cluster. The diagnosis
 * replaces the results, and other threads read them without a lock.
 */
public final class Verdicts {

    /**
     * The findings of a diagnosis about the cluster as a whole. The methods of the same names in {@code Applications}
     * explain the components.
     */
    public record Overview(
            Optional<String> whyIncomplete,
            Optional<String> whyStoppedAreMissing,
            List<String> discoveryGaps,
            List<RejectedClient> rejectedClients) {

        public static final Overview NONE = new Overview(Optional.empty(), Optional.empty(), List.of(), List.of());
    }

    private final HeapShare share;
    private final DiagnosisHealth health;
    private final Map<String, Verdict> latest = new ConcurrentHashMap<>();

    /**
     * Counts the complete results against the memory budget. The reduced results are not counted, because they only
     * refer to objects that the monitor holds anyway.
     */
    private final BoundedMap<String, Verdict> charged;

    /** The groups of which nothing is known but their name. */
    private final Set<String> gone = ConcurrentHashMap.newKeySet();

    private final Map<String, GroupLifecycle> lives = new ConcurrentHashMap<>();

    private volatile Overview overview = Overview.NONE;

    Verdicts(HeapShare share, DiagnosisHealth health) {
        this.share = share;
        this.health = health;
        charged = new BoundedMap<>(share);
    }

    /**
     * Replaces the result of an application. If the result does not fit into the memory budget, a reduced copy with
     * only the problems is kept, so that a lack of memory never silences an alarm.
     */
    void put(Verdict verdict, boolean exists) {
        String name = verdict.name();
        if (exists) {
            gone.remove(name);
        } else {
            gone.add(name);
        }
        if (charged.tryPut(name, verdict)) {
            latest.put(name, verdict);
        } else {
            charged.remove(name);
            latest.put(name, verdict.withoutFigures(share.shortage().orElseThrow()));
        }
    }

    /**
     * Drops the results of all applications except the named ones. A deleted application keeps its lifecycle, because
     * the coordinator may still know it.
     */
    void retain(Set<String> names, Function<String, Optional<GroupDeletion>> deletions) {
        lives.replaceAll((name, life) -> names.contains(name) ? life : life.withoutData(deletions.apply(name)));
        for (String name : List.copyOf(latest.keySet())) {
            if (!names.contains(name)) {
                gone.remove(name);
                latest.remove(name);
                charged.remove(name);
            }
        }
        lives.keySet().removeIf(name -> !names.contains(name) && !isDeleted(name));
    }

    /** Returns the lifecycles by group. The diagnosis changes this map. */
    Map<String, GroupLifecycle> lives() {
        return lives;
    }

    public Optional<Verdict> find(String name) {
        return Optional.ofNullable(latest.get(name))
                .map(verdict -> health.whyOverdue().map(verdict::outdated).orElse(verdict));
    }

    public Stream<String> names() {
        return latest.keySet().stream();
    }

    public boolean hasProblem(Kind kind) {
        return latest.values().stream()
                .anyMatch(verdict -> verdict.findings().exported().contains(kind));
    }

    public boolean isGone(String name) {
        return gone.contains(name) || isDeleted(name);
    }

    public boolean isDeleted(String name) {
        GroupLifecycle life = lives.get(name);
        Verdict last = latest.get(name);
        return life != null
                && life.isDeleted()
                && (last == null || last.problems().isEmpty());
    }

    public Overview overview() {
        return overview;
    }

    void replace(Overview next) {
        overview = next;
    }
}
