package dev.topoxy.app.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fails if the documentation gets an example that no test runs. */
class ExampleCoverageTest {

    @Test
    void every_example_has_a_test() {
        assertThat(Example.all().filter(example -> ExampleKind.of(example).isEmpty()))
                .as("Examples without a test. Name the language of the code block, or add a test and an ExampleKind")
                .isEmpty();
    }

    @Test
    void every_test_has_an_example() {
        assertThat(Example.all().flatMap(example -> ExampleKind.of(example).stream()))
                .containsOnly(ExampleKind.values());
    }

    @ParameterizedTest
    @ValueSource(strings = {"```sh\nterraform apply\n```", "```\nbin/topoxy top\n```", "Run `kubectl apply -f a`."})
    void unknown_commands_and_blocks_without_a_language_have_no_test(String markdown) {
        assertThat(Example.parse("new.md", markdown)).map(ExampleKind::of).containsExactly(Optional.empty());
    }

    @Test
    void the_docker_check_selects_every_docker_command() throws IOException {
        String script = Files.readString(Example.ROOT.resolve("docker/check-docs"));
        List<String> selected = Pattern.compile("(?:documented|start) (\\S+\\.md) \"([^\"]+)\"")
                .matcher(script)
                .results()
                .flatMap(call -> Example.all()
                        .filter(example -> example.document().equals(call.group(1)))
                        .map(Example::text)
                        .filter(command -> command.matches(call.group(2) + ".*")))
                .toList();

        // The script always ends with "compose down".
        assertThat(ExampleKind.DOCKER.texts())
                .filteredOn(command -> !command.endsWith("compose.yaml down"))
                .isSubsetOf(selected);
    }
}
