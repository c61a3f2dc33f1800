package dev.topoxy.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.ExampleKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class OptionsTest {

    @Test
    void the_documented_commands_name_existing_options_and_workloads() {
        assertThat(ExampleKind.BENCHMARK.texts()).isNotEmpty().allSatisfy(command -> {
            List<String> words = List.of(command.split(" +", -1));
            Options options = Options.parse(words.subList(2, words.size()), Path.of("."));
            assertThat(options.workloads()).isNotEmpty();
        });
    }

    @Test
    void streams_stands_for_the_workloads_of_the_real_application() {
        Options options = Options.parse(List.of("--workloads", "start,streams"), Path.of("."));

        assertThat(options.workloads())
                .containsExactlyInAnyOrder(
                        "start",
                        "streams-1k",
                        "streams-20k",
                        "streams-1k-eos",
                        "streams-20k-eos",
                        "streams-throughput");
    }
}
