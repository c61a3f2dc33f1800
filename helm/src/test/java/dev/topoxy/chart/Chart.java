package dev.topoxy.chart;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Renders the chart of this module. */
final class Chart {
    static final Path DIRECTORY = Path.of("topoxy").toAbsolutePath();
    static final Path EXAMPLES = DIRECTORY.resolve("examples");
    static final String NAMESPACE = "streams";

    /** The value without which no gateway is rendered. */
    static final String HIDDEN_ADDRESSES = "allowHiddenAddresses";

    /** The first version that supports all features of the chart. */
    static final String KUBERNETES = "1.36.0";

    private Chart() {}

    static void copyTo(Path to) throws IOException {
        try (Stream<Path> files = Files.walk(DIRECTORY)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Path target = to.resolve(DIRECTORY.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }

    static LintResult lint() {
        return new Helm(DIRECTORY).lint().strict().call();
    }

    /** Renders the release {@code topoxy} in the namespace {@code streams} with a file of values. */
    static Manifests render(Path values) {
        return render(values.getFileName().toString(), command().withValuesFile(values));
    }

    /** Renders the chart with several files of values, each on top of those before it. */
    static Manifests render(List<Path> layers) {
        TemplateCommand command = command();
        layers.forEach(command::withValuesFile);
        return render(layers.toString(), command);
    }

    /** Renders the chart with values in YAML, and with the value that every gateway needs. */
    static Manifests render(String values) {
        return withFile(
                values, file -> render(values, command().withValuesFile(file).set(HIDDEN_ADDRESSES, true)));
    }

    /** Returns the notes that {@code helm install} prints for values in YAML. */
    static String notes(String values) {
        String output = withFile(
                values,
                file -> new Helm(DIRECTORY)
                        .install()
                        .clientOnly()
                        .dryRun()
                        .withKubeVersion(KUBERNETES)
                        .withName("topoxy")
                        .withNamespace(NAMESPACE)
                        .withValuesFile(file)
                        .set(HIDDEN_ADDRESSES, true)
                        .call()
                        .getOutput());
        return output.substring(output.indexOf("\nNOTES:"));
    }

    private static <T> T withFile(String values, Function<Path, T> command) {
        try {
            Path file = Files.createTempFile("values", ".yaml");
            try {
                return command.apply(Files.writeString(file, values));
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Renders the chart with an optional file and single values, like a command line. */
    static Manifests render(Optional<Path> values, Map<String, String> set) {
        TemplateCommand command = command();
        values.ifPresent(command::withValuesFile);
        set.forEach(command::set);
        return render(values + " " + set, command);
    }

    private static TemplateCommand command() {
        return new Helm(DIRECTORY)
                .template()
                .withKubeVersion(KUBERNETES)
                .withName("topoxy")
                .withNamespace(NAMESPACE);
    }

    private static Manifests render(String what, TemplateCommand command) {
        return Manifests.of(what, command.call());
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Path> examples() {
        try (Stream<Path> files = Files.list(EXAMPLES)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
