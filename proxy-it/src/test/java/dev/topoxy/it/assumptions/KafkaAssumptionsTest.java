package dev.topoxy.it.assumptions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.Example;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the page from which {@code scripts/check-broker} takes its tests. Maven would silently skip a renamed one. */
class KafkaAssumptionsTest {

    private static final Path PAGE = Example.ROOT.resolve("docs/kafka-assumptions.md");

    @Test
    void each_test_on_the_page_exists() throws IOException {
        assertThat(find("`(\\w+IT)(?:#(\\w+))?`", PAGE))
                .isNotEmpty()
                .allSatisfy(test -> assertThat(source(test.group(1)))
                        .content()
                        .containsPattern("void " + Objects.requireNonNullElse(test.group(2), "\\w+") + "\\("));
    }

    @Test
    void each_tested_assumption_is_on_the_page() throws IOException {
        assertThat(find("@Test\\s+void (\\w+)", source("BrokerAssumptionsIT")))
                .isNotEmpty()
                .allSatisfy(test -> assertThat(PAGE).content().contains("BrokerAssumptionsIT#" + test.group(1)));
    }

    private static List<MatchResult> find(String regex, Path file) throws IOException {
        return Pattern.compile(regex).matcher(Files.readString(file)).results().toList();
    }

    private static Path source(String className) throws IOException {
        try (Stream<Path> files = Files.walk(Workspace.module().resolve("src/test/java"))) {
            return files.filter(file -> file.endsWith(className + ".java"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("There is no test " + className));
        }
    }
}
