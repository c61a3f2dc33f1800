package dev.topoxy.monitor.model.restore;

import dev.topoxy.monitor.model.restore.Restore.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state restores of one Streams application: those that are under way, and earlier ones that did not finish.
 *
 * @param all the restores that are under way, sorted by role, instance and thread. A standby task is only listed while
 *     it is behind.
 * @param attempts the runs of instances that have not finished their restores, oldest first. A run is dropped as soon
 *     as the application no longer waits for that restore.
 * @param caughtUpAt when a thread last reached the end of a changelog or a global table after being behind for a while
 * @param lateTables the running instances whose global tables are out of date, or may be
 */
public record Restores(
        List<Restore> all, List<Attempt> attempts, Optional<Instant> caughtUpAt, List<LateTables> lateTables) {

    public static final Restores NONE = new Restores(List.of(), List.of(), Optional.empty(), List.of());

    /**
     * The global tables of one instance that are out of date, or may be.
     *
     * @param lag the offsets that were known to wait at the last response
     */
    public record LateTables(String instance, List<String> topics, long lag, Instant since, Cause cause) {

        /** Why the tables miss records. */
        public enum Cause {
            /** The global thread sends no fetches. */
            SILENT,
            /** The global thread falls further and further behind. */
            SLOW,
            /** The topics have got partitions that the global thread does not read. */
            GROWN,
            /** The topics may have grown: the global thread was not seen to read their last partitions. */
            UNCONFIRMED
        }
    }

    /**
     * The unfinished restore during one run of an instance.
     *
     * @param replica a key for the instance that stays the same when the instance restarts
     * @param end empty while the instance runs
     * @param needed how long the whole restore would take at the measured speed
     */
    public record Attempt(
            String instance,
            String replica,
            List<String> stores,
            Instant start,
            Optional<Instant> end,
            long remaining,
            Optional<Duration> needed) {}

    public List<Restore> of(Role role) {
        return all.isEmpty()
                ? all
                : all.stream().filter(restore -> restore.role() == role).toList();
    }

    /** Returns the store partitions of active tasks that are not completely restored, by task. */
    public Map<String, List<Restore.Part>> byTask() {
        Map<String, List<Restore.Part>> parts = new HashMap<>();
        for (Restore restore : of(Role.ACTIVE)) {
            for (Restore.Part part : restore.unfinished()) {
                part.tasks()
                        .forEach(task -> parts.computeIfAbsent(task, first -> new ArrayList<>())
                                .add(part));
            }
        }
        return parts;
    }

    /** Returns the active tasks that restore their state. */
    public Set<String> tasks() {
        return byTask().keySet();
    }

    /** Returns those of the {@link #tasks} whose restore does not advance. */
    public Set<String> stuckTasks() {
        return of(Role.ACTIVE).stream()
                .filter(Restore::isStuck)
                .flatMap(restore -> restore.tasks().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the global tables of which Topoxy cannot tell whether an instance reads all partitions. */
    public Optional<LateTables> unconfirmedTables() {
        return lateTables.stream()
                .filter(tables -> tables.cause() == LateTables.Cause.UNCONFIRMED)
                .findFirst();
    }

    /** Returns whether an instance is loading its global tables, and will join afterwards. */
    public boolean isStarting() {
        return of(Role.GLOBAL).stream().anyMatch(restore -> !restore.isStuck());
    }
}
