package dev.topoxy.productplugin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;

/**
 * A plugin for Kafka 4.4 that names its own serializer as text, in each kind of thread that the JDK runs its work on.
 * When it starts, it writes a line for each kind to the file {@code record.file}.
 */
public final class AsyncPlugin implements StreamsGroupTopologyDescriptionPlugin {

    public static final class OwnSerializer extends StringSerializer {}

    @Override
    public void configure(Map<String, ?> configs) {
        Executor delayed = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS);
        Map<String, CompletableFuture<String>> found = new LinkedHashMap<>();
        found.put("async", CompletableFuture.supplyAsync(AsyncPlugin::findSerializer));
        found.put("delayed", CompletableFuture.supplyAsync(AsyncPlugin::findSerializer, delayed));
        found.put("child", CompletableFuture.supplyAsync(AsyncPlugin::inNewThread));
        found.put("switched", CompletableFuture.supplyAsync(AsyncPlugin::afterSwitchingTheLoader));
        CompletableFuture.allOf(found.values().toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null)
                .join();
        found.put("parallel", CompletableFuture.completedFuture(inParallelStream()));
        found.put("blocking", whileOtherTasksBlock(Integer.parseInt((String) configs.get("blocking.tasks"))));
        try {
            Files.write(
                    Path.of((String) configs.get("record.file")),
                    found.entrySet().stream()
                            .map(kind -> kind.getKey() + ": "
                                    + kind.getValue()
                                            .exceptionally(Throwable::toString)
                                            .join())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String findSerializer() {
        String name = OwnSerializer.class.getName();
        try {
            var config = new ProducerConfig(
                    Map.of("bootstrap.servers", "127.0.0.1:1", "key.serializer", name, "value.serializer", name));
            return config.getClass("value.serializer") == OwnSerializer.class ? "own" : "that of another plugin";
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    private static String inNewThread() {
        return CompletableFuture.supplyAsync(AsyncPlugin::findSerializer, task -> new Thread(task).start())
                .join();
    }

    /** Libraries set another loader for a moment, and then put back the one that they have found. */
    private static String afterSwitchingTheLoader() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        boolean switched = thread.getContextClassLoader() == ClassLoader.getSystemClassLoader();
        thread.setContextClassLoader(before);
        return switched ? findSerializer() : "the loader cannot be set";
    }

    /** Each element waits for the other, so the calling thread cannot take both. */
    private static String inParallelStream() {
        var both = new Phaser(2);
        return String.join(
                " and ",
                IntStream.range(0, 2)
                        .parallel()
                        .mapToObj(element -> {
                            both.arriveAndAwaitAdvance();
                            return findSerializer();
                        })
                        .distinct()
                        .toList());
    }

    /** A read from a socket blocks like this sleep: the pool starts no other thread for it. */
    private static CompletableFuture<String> whileOtherTasksBlock(int tasks) {
        var found = new CompletableFuture<String>();
        for (int i = 0; i < tasks; i++) {
            var blocks = new CompletableFuture<Void>();
            CompletableFuture.runAsync(() -> {
                blocks.complete(null);
                while (!found.isDone()) {
                    try {
                        Thread.sleep(10);
                    } catch (InterruptedException e) {
                        return;
                    }
                }
            });
            blocks.join();
        }
        return found.completeAsync(AsyncPlugin::findSerializer).orTimeout(30, TimeUnit.SECONDS);
    }

    @Override
    public CompletableFuture<Void> setTopology(String group, int epoch, StreamsGroupTopologyDescription description) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> deleteTopology(String group) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String group, int epoch) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {}
}
