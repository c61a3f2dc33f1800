package dev.topoxy.testkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** Runs clients that are written in Python. */
public final class Python {

    /** Debian installs modules only for this interpreter. */
    public static final String INTERPRETER = "/usr/bin/python3";

    /** The exit code and the output of a script, including its errors. */
    public record Result(int exitCode, String output) {}

    private Python() {}

    /** Skips the calling test if a module is missing, and names the Debian package that contains it. */
    public static void assumeInstalled(String module, String debianPackage) {
        boolean installed;
        try {
            installed = run("import " + module).exitCode() == 0;
        } catch (IOException e) {
            installed = false;
        }
        if (!installed) {
            System.out.println("Skipped a test: install the Debian package " + debianPackage + " to run it");
        }
        Assumptions.assumeTrue(installed, "The Debian package " + debianPackage + " is not installed");
    }

    /** Runs a script and waits for its end. */
    public static Result run(String script, String... arguments) throws IOException {
        Path output = Files.createTempFile("python", ".out");
        List<String> command = new ArrayList<>(List.of(INTERPRETER, "-c", script));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                if (!process.waitFor(2, TimeUnit.MINUTES)) {
                    throw new AssertionError("The script has not ended:\n" + Files.readString(output));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while a script was running", e);
            } finally {
                process.destroyForcibly();
            }
            return new Result(process.exitValue(), Files.readString(output));
        } finally {
            Files.delete(output);
        }
    }
}
