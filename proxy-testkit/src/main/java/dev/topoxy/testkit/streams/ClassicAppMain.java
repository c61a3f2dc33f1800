package dev.topoxy.testkit.streams;

import dev.topoxy.testkit.process.ParentWatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/**
 * Runs a Streams application with any client version from 2.8. It uses reflection where the API has changed.
 *
 * <p>Arguments: a directory, the name of the class that builds the topology, then settings as {@code name=value}. It
 * writes the topology's description to a file in the directory, and keeps its state and tasks in another one.
 */
final class ClassicAppMain {

    static final String DESCRIPTION = "topology.txt";
    static final String STATUS = "status.txt";

    private ClassicAppMain() {}

    public static void main(String[] args) throws Exception {
        ParentWatch.start();
        Path directory = Path.of(args[0]);
        Properties settings = new Properties();
        for (int i = 2; i < args.length; i++) {
            String[] setting = args[i].split("=", 2);
            settings.put(setting[0], setting[1]);
        }
        Topology topology = builder(args[1]).apply(settings.getProperty("application.id"));
        write(directory.resolve(DESCRIPTION), topology.describe().toString());
        KafkaStreams streams = new KafkaStreams(topology, settings);
        StreamThreadExceptionResponse response =
                StreamThreadExceptionResponse.valueOf(settings.getProperty(ClassicApp.ON_FAILURE, "SHUTDOWN_CLIENT"));
        streams.setUncaughtExceptionHandler((Throwable failure) -> response);
        streams.setGlobalStateRestoreListener(
                new SlowRestore(Long.parseLong(settings.getProperty(SlowRestore.SETTING, "0"))));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(Duration.ofSeconds(20))));
        streams.start();
        while (streams.state() != KafkaStreams.State.ERROR) {
            write(directory.resolve(STATUS), status(streams));
            Thread.sleep(250);
        }
        Runtime.getRuntime().halt(1);
    }

    @SuppressWarnings("unchecked")
    private static Function<String, Topology> builder(String name) throws ReflectiveOperationException {
        return (Function<String, Topology>)
                Class.forName(name).asSubclass(Function.class).getConstructor().newInstance();
    }

    /** Returns the state, and for each thread a line with its client id, its active tasks and its standby tasks. */
    private static String status(KafkaStreams streams) {
        List<String> lines = new ArrayList<>(List.of(streams.state().name()));
        for (Object thread : (Collection<?>) call(streams, "metadataForLocalThreads", "localThreadsMetadata")) {
            lines.add(call(thread, "threadName") + "-consumer;" + tasks(call(thread, "activeTasks")) + ";"
                    + tasks(call(thread, "standbyTasks")));
        }
        return String.join("\n", lines);
    }

    private static String tasks(Object tasks) {
        return ((Collection<?>) tasks)
                .stream().map(task -> call(task, "taskId").toString()).collect(Collectors.joining(","));
    }

    /** Calls the first of the methods that this version has. */
    private static Object call(Object target, String... names) {
        for (String name : names) {
            try {
                return target.getClass().getMethod(name).invoke(target);
            } catch (NoSuchMethodException e) {
                // The next name is that of an older version.
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(name + " failed", e);
            }
        }
        throw new IllegalStateException(target.getClass() + " has none of " + List.of(names));
    }

    private static void write(Path file, String text) throws IOException {
        Path fresh = Files.writeString(file.resolveSibling("fresh"), text);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
