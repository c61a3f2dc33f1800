package dev.topoxy.filters.description.store;

import dev.topoxy.core.log.RateLimitedLog;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Checks every two seconds whether the directory of the {@code file} description store, or a group's file in it, was
 * removed. The proxy decides from an in-memory index whether to ask a group for its topology description. Without this
 * check, the index would still list a group whose file is gone, and the group would not be asked again. Also records
 * a cluster id that no write has recorded yet.
 */
final class DirectoryWatch implements AutoCloseable {

    private static final int INTERVAL_SECONDS = 2;

    private final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(DirectoryWatch.class), Duration.ofMinutes(1));
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("store-directory", true));
    private final DirectoryAccess directory;
    private final HistoryStore store;

    private @Nullable FileTime checkedChange;

    private DirectoryWatch(DirectoryAccess directory, HistoryStore store) {
        this.directory = directory;
        this.store = store;
    }

    static DirectoryWatch start(DirectoryAccess directory, HistoryStore store) {
        var watch = new DirectoryWatch(directory, store);
        var unused =
                watch.thread.scheduleWithFixedDelay(watch::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        return watch;
    }

    private void check() {
        try {
            directory.change(DocumentDirectory::restore);
            FileTime change = directory.read(DocumentDirectory::lastChange);
            if (!change.equals(checkedChange)) {
                forgetMissing(directory.read(DocumentDirectory::files).stream()
                        .map(file -> file.getFileName().toString())
                        .collect(Collectors.toSet()));
                checkedChange = change;
            }
            directory.change(DocumentDirectory::recordClusterId);
        } catch (IOException | RuntimeException e) {
            warnings.warn(
                    "unusable",
                    "Cannot check or update the directory of the description store. Topoxy will retry: {}",
                    e.toString());
        }
    }

    private void forgetMissing(Set<String> fileNames) {
        for (String groupId : store.groups()) {
            if (!fileNames.contains(GroupFileName.of(groupId))) {
                store.verify(groupId).join();
            }
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
