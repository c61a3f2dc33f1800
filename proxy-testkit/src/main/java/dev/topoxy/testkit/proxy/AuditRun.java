package dev.topoxy.testkit.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.Topoxy;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The result of {@code topoxy audit} in a JVM of its own, which has 256 MB of heap. */
public record AuditRun(int exitCode, String out, String err, Duration took) {

    private static final int TIMEOUT_SECONDS = 180;

    /** Includes the options that the build sets for all proxies. */
    private static final String JVM_OPTIONS = "-XX:+UseSerialGC -Xms16m -Xmx256m -XX:+ExitOnOutOfMemoryError "
            + System.getenv().getOrDefault("TOPOXY_JVM_OPTS", "");

    /** Runs the command with these options, and waits for its end. */
    public static AuditRun of(String... options) throws IOException {
        List<String> args = new ArrayList<>(List.of("audit"));
        args.addAll(List.of(options));
        Path directory = Cleanup.temporaryDirectory("topoxy-audit-");
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        long start = System.nanoTime();
        try (ChildJvm jvm = ChildJvm.start(new ChildJvm.Command(
                "audit",
                Workspace.distribution().resolve("lib/*").toString(),
                List.of(JVM_OPTIONS.strip().split(" +", -1)),
                Topoxy.class.getName(),
                args,
                out,
                err,
                Map.of()))) {
            int exitCode = jvm.exitCode(TIMEOUT_SECONDS);
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            return new AuditRun(exitCode, Files.readString(out), Files.readString(err), took);
        } finally {
            Cleanup.delete(directory);
        }
    }

    /** Returns the output of {@code --format json}. */
    public JsonNode json() throws IOException {
        return JsonRecords.parse(out);
    }
}
