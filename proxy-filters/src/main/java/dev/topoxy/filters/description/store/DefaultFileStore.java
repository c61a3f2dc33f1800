package dev.topoxy.filters.description.store;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway's default description store: a {@code file} store that is opened once the cluster id is known, in that
 * cluster's one of the {@link ClusterDirectories}. Nobody has asked for this store, so it must not keep traffic down. It
 * opens in the background, and retries until that works.
 *
 * <p>Operations wait for the first attempt, because the client that reveals the id may need a description a moment later.
 * If that attempt fails or hangs, operations fail until the store is open.
 */
public final class DefaultFileStore extends FileTopologyStore {

    private static final Backoff BACKOFF = Backoff.of(1_000, 15_000, 0.2);

    private static final Logger log = LoggerFactory.getLogger(DefaultFileStore.class);

    private final String bootstrapServers;
    private final TaskQueue background = TaskRunner.SYSTEM.newQueue("store-open");
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();

    private volatile @Nullable ClusterDirectories directories;
    private volatile String whyNotOpen =
            "it belongs to a cluster id, which the brokers have reported neither to Topoxy nor to a client yet";
    private volatile boolean isClusterReplaced;

    /** The cluster whose directory this store opens. Null until the store has been told an id. */
    private @Nullable String openedFor;

    /** @param bootstrapServers the cluster's bootstrap servers, separated by commas */
    public DefaultFileStore(HeapShare share, String bootstrapServers) {
        super(share);
        this.bootstrapServers = bootstrapServers;
    }

    @Override
    void start(Path directory) {
        directories = new ClusterDirectories(directory.toAbsolutePath(), bootstrapServers);
        log.info("The description store opens when the brokers report their cluster id to Topoxy or a client");
    }

    @Override
    public synchronized void learnClusterId(String id) {
        if (openedFor == null) {
            openedFor = id;
            whyNotOpen = "it is still opening its directory in " + directories().parent();
            background.execute(() -> open(id, 0));
            CompletableFuture.delayedExecutor(DOCUMENT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .execute(this::failWaitingOperations);
        } else if (!openedFor.equals(id)) {
            isClusterReplaced = true;
        }
    }

    /** Returns whether the store has been told another cluster id than its own. It is then unavailable for good. */
    public boolean isClusterReplaced() {
        return isClusterReplaced;
    }

    private void open(String id, int attempt) {
        try {
            DocumentDirectory opened = directories().open(id);
            // Running groups could not renew their leases so far.
            leases().restartSweeps();
            load(opened);
            firstAttempt.complete(null);
        } catch (IOException | RuntimeException e) {
            whyNotOpen = "its directory in " + directories().parent() + " " + explainUnusable(e);
            if (attempt == 0) {
                log.warn("Relaying traffic without topology descriptions, and retrying. {}", outage().orElse(""));
            }
            failWaitingOperations();
            background.schedule(Duration.ofMillis(BACKOFF.delayMs(attempt)), () -> open(id, attempt + 1));
        }
        if (background.isClosed()) {
            close();
        }
    }

    private ClusterDirectories directories() {
        return Objects.requireNonNull(directories, "not configured");
    }

    private void failWaitingOperations() {
        firstAttempt.completeExceptionally(DescriptionStoreException.unavailable());
    }

    @Override
    CompletableFuture<Void> admission() {
        return isLoaded() ? CompletableFuture.completedFuture(null) : firstAttempt;
    }

    @Override
    Optional<String> problem() {
        if (isClusterReplaced) {
            return Optional.of("the cluster has a new id");
        }
        return isLoaded() ? super.problem() : Optional.of(whyNotOpen);
    }

    @Override
    boolean isOpen() {
        return super.isOpen() && !isClusterReplaced;
    }

    @Override
    public void close() {
        background.close();
        failWaitingOperations();
        super.close();
    }
}
