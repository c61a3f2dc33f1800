package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of {@code check-topology} in {@code docs/deploying.md}. */
@Tag("long")
class CheckTopologyDocumentTest {

    /** The application in the example. The placeholders are for an operator before the count, and for the count. */
    private static final String APPLICATION = """
        class OrdersApplication {
            static org.apache.kafka.streams.Topology topology() {
                var builder = new org.apache.kafka.streams.StreamsBuilder();
                builder.<String, String>stream("orders")%s.groupByKey().%s.toStream().to("totals");
                return builder.build();
            }
        }
        """;

    private static final String FILTER = ".filter((customer, order) -> order != null)";

    private static final Path TOPOLOGY = Path.of("target", "topology.txt");

    @TempDir
    Path directory;

    private final String document =
            Files.readString(Path.of("..", "docs", "deploying.md")).split("## Check a topology in your build", 2)[1];

    CheckTopologyDocumentTest() throws IOException {}

    /** Returns the first code block with this language. */
    private String example(String language) {
        Matcher block = Pattern.compile("\n\n```" + language + "\n(.*?)```\n", Pattern.DOTALL)
                .matcher(document);
        assertThat(block.find()).as(language).isTrue();
        return block.group(1);
    }

    /** Compiles and runs the test in the document, and returns the file that it writes. */
    private String writeTopology(String operator, String count) throws Exception {
        Path classes = Files.createDirectory(directory.resolve("classes" + operator.length() + count.length()));
        Path application =
                Files.writeString(classes.resolve("OrdersApplication.java"), APPLICATION.formatted(operator, count));
        Path test = Files.writeString(classes.resolve("TopologyTest.java"), example("java"));
        int result = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-proc:none",
                        "-classpath",
                        System.getProperty("java.class.path"),
                        "-d",
                        classes.toString(),
                        application.toString(),
                        test.toString());
        assertThat(result).isZero();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            var constructor = loader.loadClass("TopologyTest").getDeclaredConstructor();
            constructor.setAccessible(true);
            var method = loader.loadClass("TopologyTest").getDeclaredMethod("writesTheTopologyToAFile");
            method.setAccessible(true);
            method.invoke(constructor.newInstance());
        }
        return Files.readString(TOPOLOGY);
    }

    /** Runs the command in an example, and returns its failure if there is one. */
    private Optional<CommandException> run(String command, Path running) {
        List<String> arguments = new ArrayList<>(Arrays.asList(
                command.substring(command.indexOf("check-topology")).strip().split("\\s+")));
        String name = arguments.remove(0);
        arguments.addAll(List.of("--against", running.toString()));
        return Optional.ofNullable(catchThrowableOfType(
                CommandException.class, () -> Command.named(name).orElseThrow().run(arguments, Map.of())));
    }

    @Test
    void the_examples_find_the_loss_that_the_document_shows() throws Exception {
        Path running = Files.writeString(directory.resolve("running.txt"), writeTopology("", "count()"));
        writeTopology(FILTER, "count()");

        CommandException failure = run(example("sh"), running).orElseThrow();
        assertThat(failure.output() + "topoxy: " + failure.getMessage() + "\n").isEqualTo(example("text"));
        assertThat(failure.exitCode()).isEqualTo(4);

        String workflow = example("yaml").replace("/target/topology.txt", TOPOLOGY.toString());
        assertThat(run(workflow, running).orElseThrow().output()).isEqualTo(failure.output());

        Matcher fix = Pattern.compile("`(count\\(Materialized.*?)`").matcher(document);
        assertThat(fix.find()).isTrue();
        writeTopology(FILTER, fix.group(1).replace("Materialized", "org.apache.kafka.streams.kstream.Materialized"));
        assertThat(run(example("sh"), running)).isEmpty();
    }
}
