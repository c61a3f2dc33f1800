package dev.topoxy.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildJvmTest {

    @Test
    void a_log_has_the_output_of_all_starts_in_this_run_and_none_of_an_earlier_run(@TempDir Path directory)
            throws IOException {
        Path log = Files.writeString(directory.resolve("child.log"), "earlier run\n");
        Files.setLastModifiedTime(log, FileTime.from(Instant.now().minus(Duration.ofDays(1))));

        for (String line : List.of("start", "restart")) {
            try (ChildJvm child = ChildJvm.startScript(line, List.of("echo", line), Map.of(), log)) {
                assertThat(child.exitCode(60)).isZero();
            }
        }

        assertThat(Files.readAllLines(log)).containsExactly("start", "restart");
    }
}
