package dev.topoxy.testplugin;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionTransientFailureException;

/**
 * A topology description plugin for the interface of Kafka 4.4. It keeps descriptions in memory. The prefix of a group
 * id selects a failure:
 *
 * <pre>
 * fail-permanent-  the future of setTopology fails permanently
 * fail-transient-  the future of setTopology fails temporarily
 * invalid-         the future of setTopology fails with InvalidRequestException
 * no-cause-        the future of setTopology fails with a CompletionException without a cause
 * wrapped-         the future of setTopology fails with an ExecutionException around a permanent failure
 * throw-           setTopology throws
 * null-            setTopology returns null
 * never-           the future of setTopology never completes
 * slow-            the future of setTopology completes after three seconds
 * block-           setTopology blocks for three seconds
 * get-fail-        the future of getTopology fails
 * get-throw-       getTopology throws
 * get-null-        getTopology returns null
 * get-empty-       the future of getTopology returns null, as for an unknown group
 * get-never-       the future of getTopology never completes
 * get-slow-        the future of getTopology completes after three seconds
 * delete-fail-     the future of deleteTopology fails
 * delete-throw-    deleteTopology throws
 * recorded-        writes and deletions are appended to a file in test.plugin.directory, which all instances read
 * </pre>
 */
public final class SteerablePlugin implements StreamsGroupTopologyDescriptionPlugin {

    private static final int SLOW_SECONDS = 3;

    private record Stored(int epoch, StreamsGroupTopologyDescription description) {}

    private final Map<String, Stored> stored = new ConcurrentHashMap<>();
    private String directory;

    @Override
    public void configure(Map<String, ?> configs) {
        directory = String.valueOf(configs.get("test.plugin.directory"));
    }

    @Override
    public CompletableFuture<Void> setTopology(String group, int epoch, StreamsGroupTopologyDescription description) {
        if (group.startsWith("recorded-")) {
            return record(group, "set " + description.subtopologies().iterator().next().nodes().iterator().next().name());
        }
        if (group.startsWith("fail-permanent-")) {
            return failed(new StreamsTopologyDescriptionPermanentFailureException("permanent failure"));
        }
        if (group.startsWith("fail-transient-")) {
            return failed(new StreamsTopologyDescriptionTransientFailureException("temporary failure"));
        }
        if (group.startsWith("no-cause-")) {
            return failed(new CompletionException("no cause", null));
        }
        if (group.startsWith("wrapped-")) {
            return failed(new ExecutionException(new StreamsTopologyDescriptionPermanentFailureException("wrapped")));
        }
        if (group.startsWith("invalid-")) {
            return failed(new InvalidRequestException("invalid description"));
        }
        if (group.startsWith("throw-")) {
            throw new IllegalStateException("thrown by setTopology");
        }
        if (group.startsWith("null-")) {
            return null;
        }
        if (group.startsWith("never-")) {
            return new CompletableFuture<>();
        }
        if (group.startsWith("block-")) {
            block();
        }
        stored.put(group, new Stored(epoch, description));
        return group.startsWith("slow-") ? later(null) : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> deleteTopology(String group) {
        if (group.startsWith("recorded-")) {
            return record(group, "delete");
        }
        if (group.startsWith("delete-fail-")) {
            return failed(new IllegalStateException("failed by deleteTopology"));
        }
        if (group.startsWith("delete-throw-")) {
            throw new IllegalStateException("thrown by deleteTopology");
        }
        stored.remove(group);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String group, int epoch) {
        if (group.startsWith("recorded-")) {
            return recorded(group);
        }
        if (group.startsWith("get-fail-")) {
            return failed(new IllegalStateException("failed by getTopology"));
        }
        if (group.startsWith("get-throw-")) {
            throw new IllegalStateException("thrown by getTopology");
        }
        if (group.startsWith("get-null-")) {
            return null;
        }
        if (group.startsWith("get-never-")) {
            return new CompletableFuture<>();
        }
        Stored found = stored.get(group);
        boolean known = found != null && found.epoch() == epoch && !group.startsWith("get-empty-");
        StreamsGroupTopologyDescription answer = known ? found.description() : null;
        return group.startsWith("get-slow-") ? later(answer) : CompletableFuture.completedFuture(answer);
    }

    @Override
    public void close() {
        stored.clear();
    }

    private CompletableFuture<Void> record(String group, String call) {
        try {
            Files.writeString(Path.of(directory, group), call + "\n", CREATE, APPEND);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return failed(e);
        }
    }

    /** Returns a description without nodes if the last recorded call is a write. */
    private CompletableFuture<StreamsGroupTopologyDescription> recorded(String group) {
        try {
            Path file = Path.of(directory, group);
            boolean isStored = Files.exists(file) && !Files.readString(file).endsWith("delete\n");
            return CompletableFuture.completedFuture(
                    isStored ? new StreamsGroupTopologyDescription(List.of(), List.of()) : null);
        } catch (IOException e) {
            return failed(e);
        }
    }

    private static <T> CompletableFuture<T> failed(Throwable cause) {
        return CompletableFuture.failedFuture(cause);
    }

    private static <T> CompletableFuture<T> later(T value) {
        return new CompletableFuture<T>().completeOnTimeout(value, SLOW_SECONDS, TimeUnit.SECONDS);
    }

    private static void block() {
        try {
            TimeUnit.SECONDS.sleep(SLOW_SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
