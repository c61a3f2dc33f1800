package dev.topoxy.tools.bench;

import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.proxy.ImageRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Describes the machine on which a benchmark ran. */
final class Machine {

    private Machine() {}

    static List<String> facts(Optional<String> haproxy) {
        return List.of(
                cores(),
                "system: " + System.getProperty("os.name") + " " + System.getProperty("os.version"),
                "java: " + System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"),
                "Topoxy, except in the workloads start and diagnosis: " + ImageRuntime.description(),
                "Kafka broker and tools: " + KafkaArtifacts.V4_3,
                "HAProxy: " + haproxy.orElse("not installed"));
    }

    static String cores() {
        return "cores: " + Runtime.getRuntime().availableProcessors() + ", " + cpuModel();
    }

    private static String cpuModel() {
        try {
            return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                    .filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst()
                    .orElse("unknown processor");
        } catch (IOException e) {
            return "unknown processor";
        }
    }
}
