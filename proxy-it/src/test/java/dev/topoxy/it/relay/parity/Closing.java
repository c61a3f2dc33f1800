package dev.topoxy.it.relay.parity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.streams.StreamsAppProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** How long the application of {@link ClosingMain} took to close, and whether the proxy had asked it for metrics. */
record Closing(Duration directly, Duration proxied, boolean wasAskedForMetrics) {

    private static final int TIMEOUT_SECONDS = 300;

    /** Runs the application with this version of Kafka Streams, on the topics of the producers. */
    static Closing measure(String version, FaultStage stage, FaultStage.Producers topics) throws IOException {
        Path directory = stage.newDirectory();
        try (ChildJvm jvm = ChildJvm.start(new ChildJvm.Command(
                "Streams " + version,
                StreamsAppProcess.classPath(version, ClosingMain.class),
                ChildJvm.shortLived(
                        "-Xmx192m", "-Dlog4j2.configurationFile=" + Workspace.kafkaFile("log4j2.properties")),
                ClosingMain.class.getName(),
                List.of(
                        directory.toString(),
                        topics.direct(),
                        topics.proxied(),
                        stage.bootstrapServers(),
                        stage.proxyAddress()),
                SharedSetup.log("closing-" + version)))) {
            assertThat(jvm.exitCode(TIMEOUT_SECONDS)).as(jvm::logTail).isZero();
        }
        List<String[]> lines = Files.readAllLines(directory.resolve(ClosingMain.RESULT)).stream()
                .map(line -> line.split(" ", 2))
                .toList();
        var closing = new Closing(
                Duration.ofMillis(Long.parseLong(lines.get(0)[0])),
                Duration.ofMillis(Long.parseLong(lines.get(1)[0])),
                Boolean.parseBoolean(lines.get(1)[1]));
        System.out.println("Kafka Streams " + version + ": " + closing);
        return closing;
    }

    Duration extraTime() {
        return proxied.minus(directly);
    }
}
