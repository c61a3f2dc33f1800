package dev.topoxy.monitor.share.checkpoint;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.GroupRecords;
import dev.topoxy.filters.support.ModelClock;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.share.checkpoint.CheckpointSections.Checkpoint;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.share.fleet.Mode;
import dev.topoxy.monitor.share.fleet.SavedFleetSummaries;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Saves the monitor's state of each application, and restores that state after a restart of the proxy. The saved state
 * is called a checkpoint; it is unrelated to the checkpoint files of Kafka Streams. Checkpoints are kept in the
 * description store, which is Topoxy's persistent storage. Each feature of the monitor registers its own section of the
 * checkpoint.
 *
 * <p>After a crash, a checkpoint may be five minutes old. If several proxies write the checkpoint of an application,
 * the last write wins. Only the thread that diagnoses applications may restore and save.
 */
public final class Checkpoints {

    /** The longest time for which the diagnosis of an application is put off while its checkpoint is being loaded. */
    private static final Duration WAIT_FOR_STORE = Duration.ofSeconds(20);

    /** How long {@code restore} blocks for a read that it has started. Later calls do not wait for the same read. */
    private static final Duration WAIT_FOR_READ = Duration.ofMillis(500);

    private static final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(Checkpoints.class), Duration.ofHours(1));

    /** Restores the state that a feature had saved. */
    @FunctionalInterface
    public interface Restorer<T> {

        /**
         * Restores the state of one application. Called once, before the application's first diagnosis unless the
         * description store is slow. The saved record is untrusted.
         */
        void restore(String application, T saved, Instant savedAt);
    }

    private final CheckpointSections sections = new CheckpointSections();
    private final CheckpointWriter writer;
    private final Downtimes downtimes;
    private final TaskQueue reads;
    private final Fleet fleet;
    private final Mode mode;
    private final ModelClock clock;
    private final long startNanos;

    /** The applications whose checkpoint has been looked for, and whether there was a final one. */
    private final BoundedMap<String, Boolean> restored;

    /** The applications whose checkpoints include each proxy's last summary of the group's members and offsets. */
    private final BoundedMap<String, Boolean> summarized;

    private volatile Optional<GroupRecords> store = Optional.empty();
    private volatile boolean hasRestoredAll;
    private volatile long retryNanos;
    private volatile boolean hasReadFailed;
    private long readNanos;

    public Checkpoints(Fleet fleet, Mode mode, HeapShare share, TaskRunner runner) {
        this.fleet = fleet;
        this.mode = mode;
        clock = runner.clock();
        startNanos = clock.nanoTime();
        retryNanos = startNanos;
        restored = new BoundedMap<>(share, Duration.ofHours(1), clock::nanoTime);
        summarized = new BoundedMap<>(share, Duration.ofHours(1), clock::nanoTime);
        reads = runner.newQueue("checkpoint-reads");
        writer = new CheckpointWriter(sections, share, runner);
        downtimes = new Downtimes(fleet, mode, share, clock);
        register(
                "summaries",
                SavedFleetSummaries.class,
                name -> summarized.get(name) == null ? Optional.empty() : Optional.of(fleet.save(name)),
                (name, saved, savedAt) -> fleet.restore(name, saved));
    }

    /**
     * Sets whether the checkpoint of an application includes the last summary from each proxy, which holds the members
     * and offsets that the proxy has seen. Include the summaries only for an application that is down. Running clients
     * are observed again after a restart, and their saved members and offsets would be outdated.
     */
    public void includeSummaries(String application, boolean include) {
        if (!include) {
            summarized.remove(application);
        } else if (summarized.use(application) == null && summarized.tryPutQuietly(application, true)) {
            saveSoon(application);
        }
    }

    /**
     * Adds a feature's section to each checkpoint.
     *
     * @param name name of the section, which must be the same in all releases
     * @param type a record that follows the rules of {@link Fleet#share}. All sections together may take a megabyte.
     * @param save returns the record of an application. A record that equals the previous one causes no new write.
     */
    public <T extends Record> void register(
            String name, Class<T> type, Function<String, Optional<T>> save, Restorer<T> restorer) {
        sections.register(name, type, save, restorer);
    }

    /** Sets the description store that keeps the checkpoints from now on. */
    public void storeIn(Optional<GroupRecords> next) {
        if (!next.equals(store)) {
            store = next;
            writer.forgetWrites();
        }
    }

    /** Returns whether there is a description store that outlives the process. */
    public boolean hasStore() {
        return store.isPresent();
    }

    /** Returns whether there is a description store to which no other proxy writes. */
    public boolean hasOwnStore() {
        return store.filter(open -> !open.isShared()).isPresent();
    }

    /**
     * Returns whether all checkpoints in the description store were restored. That never happens if this proxy is a
     * sidecar and shares the description store, because it then only restores the applications that use it.
     */
    public boolean hasRestoredAll() {
        return hasRestoredAll;
    }

    /**
     * Reads the checkpoints that have not been restored yet, and passes them to the features. If the description store
     * is slow, the work continues in the background.
     *
     * @param known the applications that this proxy knows by now
     */
    public void restore(Collection<String> known) {
        Optional<GroupRecords> loaded = store.filter(GroupRecords::isLoaded);
        if (loaded.isEmpty() || hasRestoredAll || clock.nanoTime() - retryNanos < 0 || !reads.isIdle()) {
            return;
        }
        List<String> missing = known.stream()
                .filter(name -> fleet.follows(name) && restored.use(name) == null)
                .toList();
        if (restoresAll() || !missing.isEmpty()) {
            readNanos = clock.nanoTime();
            reads.executeAndWait(() -> read(missing, loaded.get()), WAIT_FOR_READ);
        }
    }

    /**
     * Returns false for a sidecar that shares its description store. That sidecar only restores its own applications.
     */
    public boolean restoresAll() {
        return mode != Mode.SIDECAR || hasOwnStore();
    }

    /** Runs the work, and keeps checkpoints from being restored until it has finished. */
    public synchronized void betweenRestores(Runnable work) {
        work.run();
    }

    private void read(List<String> missing, GroupRecords from) {
        try {
            if (restoresAll()) {
                from.readAll(bytes -> sections.read(bytes).ifPresent(this::restoreOnce));
                hasRestoredAll = true;
            } else {
                restoreOwn(missing, from);
            }
            hasReadFailed = false;
        } catch (IOException | RuntimeException e) {
            hasReadFailed = true;
            retryNanos = clock.nanoTime() + CheckpointWriter.RETRY.toNanos();
            log.warn(
                    e.getClass().getName(),
                    "Cannot read from the description store what was known about applications before the restart, so problems may be missing. Retrying: {}",
                    e.toString());
        }
    }

    private void restoreOwn(List<String> missing, GroupRecords from) throws IOException {
        for (String name : missing) {
            from.read(name)
                    .flatMap(sections::read)
                    .filter(found -> found.application().equals(name))
                    .ifPresentOrElse(this::restoreOnce, () -> restored.tryPutQuietly(name, false));
        }
    }

    private synchronized void restoreOnce(Checkpoint checkpoint) {
        if (restored.get(checkpoint.application()) == null
                && restored.tryPutQuietly(checkpoint.application(), checkpoint.isFinal())) {
            downtimes.restored(checkpoint);
            sections.restore(checkpoint);
            store.ifPresent(open -> writer.found(checkpoint, open.revision(checkpoint.application())));
        }
    }

    /**
     * Returns whether the restored checkpoint of an application has the last that any proxy saw before this one started.
     * Any other checkpoint may be minutes older than that.
     */
    public boolean wasFinal(String application) {
        return restored.find(application).orElse(false);
    }

    /** Returns the time without any observation of an application that the start of this proxy has ended. */
    public Optional<Downtime> downtime(String application) {
        return downtimes.find(application);
    }

    /** Returns whether the checkpoint of an application is about to be restored, so that its diagnosis should wait. */
    public boolean isAwaited(String application) {
        // An application may connect to its sidecar long after the start.
        long waitingSince = reads.isIdle() || hasReadFailed ? startNanos : readNanos;
        return clock.nanoTime() - waitingSince < WAIT_FOR_STORE.toNanos()
                && hasStore()
                && fleet.follows(application)
                && !wasLookedFor(application);
    }

    private boolean wasLookedFor(String application) {
        return hasRestoredAll || restored.get(application) != null;
    }

    /**
     * Asks the next {@link #save} to write this checkpoint early, so that a crash does not lose a change. Thread-safe.
     */
    public void saveSoon(String application) {
        writer.hurry(application);
    }

    /** Writes in the background the checkpoints that are due. Does not block. */
    public void save(Collection<String> known) {
        store.filter(GroupRecords::isLoaded).ifPresent(open -> writer.writeDue(open, writable(known)));
    }

    /** Writes all checkpoints that have changed, as far as that is possible within a few seconds. */
    public void close(Collection<String> known) {
        reads.close();
        store.filter(GroupRecords::isLoaded)
                .ifPresent(open -> writer.writeAll(open, writable(known), downtimes.observedOnlyHere()));
        store = Optional.empty();
    }

    /** Returns the applications to save. A checkpoint that has not been read yet must not be overwritten. */
    private List<String> writable(Collection<String> known) {
        return known.stream()
                .filter(name -> fleet.follows(name) && wasLookedFor(name) && !GroupRegistry.isSingleUse(name))
                .toList();
    }
}
