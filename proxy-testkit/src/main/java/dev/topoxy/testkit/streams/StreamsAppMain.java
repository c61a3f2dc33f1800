package dev.topoxy.testkit.streams;

import dev.topoxy.testkit.process.ParentWatch;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Runs a Streams application with the client version on the class path.
 *
 * <p>Arguments: bootstrap servers, application id, the name of a {@link StreamsAppProcess.Application}, then settings as
 * {@code name=value}. Prints {@code RUNNING} when the application is running. After a failure, the exit code is 1. On SIGTERM, the application leaves its group.
 */
final class StreamsAppMain {

    private StreamsAppMain() {}

    public static void main(String[] args) {
        ParentWatch.start();
        Map<String, String> settings = new LinkedHashMap<>();
        for (int i = 3; i < args.length; i++) {
            int equals = args[i].indexOf('=');
            settings.put(args[i].substring(0, equals), args[i].substring(equals + 1));
        }
        StreamsApp app = StreamsApp.startWithoutWaiting(StreamsApp.Setup.of(args[0], args[1])
                .withTopology(StreamsAppProcess.Application.valueOf(args[2]).topology())
                .withSettings(settings));
        Runtime.getRuntime().addShutdownHook(new Thread(app::close, "leave-group"));
        try {
            app.awaitRunning();
            System.out.println("RUNNING");
            app.awaitEnd();
        } catch (IllegalStateException e) {
            System.out.println("FAILED " + e + " because of " + e.getCause());
        }
        System.exit(1);
    }
}
