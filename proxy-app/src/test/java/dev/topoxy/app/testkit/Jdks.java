package dev.topoxy.app.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds the JDKs that are installed on this machine. */
public final class Jdks {

    private static final Path INSTALLATIONS = Path.of("/usr/lib/jvm");

    private Jdks() {}

    /**
     * Returns the home of a JDK, from a variable such as {@code JAVA_25_HOME} or from {@code /usr/lib/jvm}. Skips the
     * calling test if there is none.
     */
    public static Path assumeInstalled(int version) throws IOException {
        String variable = "JAVA_" + version + "_HOME";
        String configured = System.getenv(variable);
        if (configured != null) {
            return Path.of(configured);
        }
        try (Stream<Path> homes = Files.isDirectory(INSTALLATIONS) ? Files.list(INSTALLATIONS) : Stream.empty()) {
            return homes.filter(home -> home.toString().contains("-" + version))
                    .filter(home -> Files.isExecutable(home.resolve("bin/javac")))
                    .findFirst()
                    .orElseGet(() -> abort("JDK " + version + " is not installed. Set " + variable));
        }
    }
}
