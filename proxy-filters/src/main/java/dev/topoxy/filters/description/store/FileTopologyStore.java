package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code file} description store: keeps the topology descriptions of each group as one readable JSON file in a
 * directory. This store suits a single proxy whose descriptions must survive restarts.
 *
 * <p>{@link #configure} opens the directory, or fails.
 */
public sealed class FileTopologyStore extends HistoryStore permits DefaultFileStore {

    /** Directory of the files. Created if it does not exist. */
    public static final String DIRECTORY = "directory";

    private static final Logger log = LoggerFactory.getLogger(FileTopologyStore.class);

    /** This store is a gateway's default, so its user may not know the others. */
    private static final String OTHER_STORES =
            ". The file store takes it from topology.description.plugin.config.directory."
                    + " To use another store, set group.streams.topology.description.class or --topology-plugin to kafka, which"
                    + " needs no disk and can be shared, or to memory, which a restart empties";

    private static final ConfigDef DEFINITION = HistoryStore.configDef()
            .define(
                    DIRECTORY,
                    ConfigDef.Type.STRING,
                    ConfigDef.NO_DEFAULT_VALUE,
                    new ConfigDef.NonEmptyString(),
                    Importance.HIGH,
                    "Directory for the files. It is created if it does not exist.");

    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final GroupRecords timelines = new GroupRecordFiles(this, "timelines");
    private final GroupRecords checkpoints = new GroupRecordFiles(this, "checkpoints");

    private volatile boolean hasOmitted;
    private volatile @Nullable DirectoryAccess access;
    private volatile @Nullable DirectoryWatch watch;

    public FileTopologyStore(HeapShare share) {
        this(share, InstantSource.system());
    }

    static StoreConfigKeys keys() {
        return StoreConfigKeys.of(DEFINITION).withFileCheck(config -> {
            try {
                DocumentDirectory.checkWritable(
                        Path.of(new AbstractConfig(DEFINITION, config, false).getString(DIRECTORY)));
                return Map.of();
            } catch (IOException | InvalidPathException e) {
                return Map.of(DIRECTORY, "'" + config.get(DIRECTORY) + "' " + explainUnusable(e));
            }
        });
    }

    FileTopologyStore(HeapShare share, InstantSource clock) {
        super(share, clock);
    }

    /**
     * Opens the directory.
     *
     * @throws ConfigException if the directory cannot be used
     */
    @Override
    public void configure(Map<String, ?> configs) {
        String path = new AbstractConfig(DEFINITION, configs, false).getString(DIRECTORY);
        super.configure(configs);
        try {
            start(Path.of(path));
        } catch (IOException | InvalidPathException e) {
            throw new ConfigException(DIRECTORY, path, explainUnusable(e));
        }
    }

    void start(Path directory) throws IOException {
        load(DocumentDirectory.open(directory));
    }

    /**
     * Tells the store the id of the proxied cluster. The directory records it, because a later gateway may find the
     * directory among those of its default store. Does not block.
     */
    public void learnClusterId(String id) {
        access().assign(id);
    }

    /** Builds the in-memory index of the groups that have a file. Closes the directory if that fails. */
    final void load(DocumentDirectory opened) throws IOException {
        try {
            registerAll(opened);
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
        access = new DirectoryAccess(opened);
        watch = DirectoryWatch.start(access, this);
        loaded.complete(null);
        log.info("Loaded the topology descriptions of {} groups from {}", groups().size(), opened.path());
        if (hasOmitted) {
            log.warn(
                    "{} has more groups than fit into memory. The others are not listed, and their descriptions do"
                            + " not expire. Raise -Xmx.",
                    opened.path());
        }
    }

    /** Reads with one thread for each processor. A parallel stream of the files could start all of the common pool. */
    private void registerAll(DocumentDirectory opened) throws IOException {
        Queue<Path> files = new ConcurrentLinkedQueue<>(opened.files());
        int readers = Math.min(files.size(), Runtime.getRuntime().availableProcessors());
        IntStream.range(0, readers).parallel().forEach(reader -> {
            for (Path file = files.poll(); file != null; file = files.poll()) {
                opened.summary(file).ifPresent(summary -> {
                    if (!register(summary)) {
                        hasOmitted = true;
                    }
                });
            }
        });
    }

    /** Returns why a directory cannot be opened and what to do, as the rest of a sentence about it. */
    static String explainUnusable(Exception e) {
        return reason(e) + OTHER_STORES;
    }

    private static String reason(Exception e) {
        if (e instanceof FileAlreadyExistsException) {
            return "is a file: set a directory";
        }
        if (e instanceof AccessDeniedException) {
            return "is not writable for the proxy's user: change its permissions, or set another directory";
        }
        if (e instanceof FileSystemException failure && failure.getReason() != null) {
            return "cannot be used (" + failure.getReason() + "): make it writable, or set another directory";
        }
        if (e instanceof NoSuchFileException) {
            return "cannot be created: set another directory";
        }
        return e instanceof InvalidPathException ? "is not a valid path" : String.valueOf(e.getMessage());
    }

    @Override
    protected CompletableFuture<Void> ready() {
        return loaded;
    }

    @Override
    protected boolean isDurable() {
        return true;
    }

    @Override
    public Optional<String> outage() {
        return problem().map(reason -> "The file store is unavailable, because " + reason + ".");
    }

    Optional<String> problem() {
        return Optional.ofNullable(access).flatMap(DirectoryAccess::problem);
    }

    /** Returns whether the directory may be used. */
    boolean isOpen() {
        return isLoaded();
    }

    @Override
    protected CompletableFuture<Void> put(GroupDocument document) {
        return done(() -> access().write(document.jsonBytes(), directory -> {
            directory.write(document);
            // The index must follow the file, even if the caller has given up by now.
            register(document.summary());
        }));
    }

    @Override
    protected CompletableFuture<Void> delete(String groupId) {
        return done(() -> access().change(directory -> directory.remove(groupId)));
    }

    @Override
    protected CompletableFuture<Void> touch(String groupId, Instant seen) {
        return done(() -> access().change(directory -> directory.touch(groupId, seen)));
    }

    @Override
    protected boolean mayContain(String groupId) {
        return hasOmitted
                || Optional.ofNullable(access)
                        .filter(DirectoryAccess::hasUnreadable)
                        .isPresent();
    }

    @Override
    protected CompletableFuture<Optional<GroupDocument>> fetch(String groupId, int versions) {
        try {
            return CompletableFuture.completedFuture(access().read(directory -> directory.read(groupId, versions)));
        } catch (IOException | DescriptionStoreException e) {
            return CompletableFuture.failedFuture(explain("read", e));
        }
    }

    private static CompletableFuture<Void> done(Change change) {
        try {
            change.run();
            return CompletableFuture.completedFuture(null);
        } catch (IOException | DescriptionStoreException e) {
            return CompletableFuture.failedFuture(explain("write", e));
        }
    }

    /**
     * Returns an exception with the cause that the operating system reports. The message has no file path, because
     * Kafka clients receive it.
     */
    private static DescriptionStoreException explain(String action, Exception e) {
        if (e instanceof DescriptionStoreException explained) {
            return explained;
        }
        String cause = e instanceof FileSystemException failure ? failure.getReason() : e.getMessage();
        return new DescriptionStoreException(
                "The description store cannot " + action + " the group's file ("
                        + Objects.requireNonNullElse(cause, e.getClass().getSimpleName())
                        + "). Check the free space and the permissions of the directory in plugin.config.",
                e);
    }

    @Override
    public Optional<GroupRecords> timelines() {
        return Optional.of(timelines);
    }

    @Override
    public Optional<GroupRecords> checkpoints() {
        return Optional.of(checkpoints);
    }

    /** Returns the access to the directory. Throws unless it {@link #isOpen}. */
    DirectoryAccess access() {
        DirectoryAccess opened = access;
        if (opened == null || !isOpen()) {
            throw DescriptionStoreException.unavailable();
        }
        return opened;
    }

    @Override
    public void close() {
        super.close();
        Optional.ofNullable(watch).ifPresent(DirectoryWatch::close);
        DirectoryAccess opened = access;
        if (opened != null) {
            try {
                opened.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** A change to the directory. */
    @FunctionalInterface
    private interface Change {
        void run() throws IOException;
    }
}
