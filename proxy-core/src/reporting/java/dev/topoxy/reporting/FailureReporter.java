package dev.topoxy.reporting;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints the name of a test and the path of its log as soon as it fails. JUnit finds this class as a service. */
public final class FailureReporter implements TestExecutionListener {

    /** The file below {@code target} to which Maven redirects the output of CLASS. Empty without Maven. */
    private static final String LOG = System.getProperty("test.log", "");

    /** Unlike {@code System.err}, this stream is not redirected. */
    static final PrintStream CONSOLE =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        // The first segment names the engine, and the second one the class.
        List<UniqueId.Segment> segments = test.getUniqueIdObject().getSegments();
        if (result.getStatus() != TestExecutionResult.Status.FAILED || LOG.isEmpty() || segments.size() < 2) {
            return;
        }
        String testClass = segments.get(1).getValue();
        String headline = "FAILED " + testClass + ": " + test.getDisplayName();
        System.err.println(headline);
        result.getThrowable().ifPresent(Throwable::printStackTrace);
        Path log = Path.of("target", LOG.replace("CLASS", testClass));
        CONSOLE.printf("%s%n    Log: %s%n", headline, log.toAbsolutePath());
    }
}
