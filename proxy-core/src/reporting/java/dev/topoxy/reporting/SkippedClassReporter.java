package dev.topoxy.reporting;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Writes the reason to {@code target/skip-reports/CLASS} if a class is skipped in its {@code @BeforeAll}. Maven's reports
 * do not show that, so {@code .ci/check-reports} reads these files. JUnit finds this class as a service.
 */
public final class SkippedClassReporter implements TestExecutionListener {

    private static final Path REPORTS = Path.of("target", "skip-reports");

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED
                && test.getSource().orElse(null) instanceof ClassSource skipped) {
            String reason = result.getThrowable().map(Throwable::getMessage).orElse("");
            try {
                Files.writeString(Files.createDirectories(REPORTS).resolve(skipped.getClassName()), reason + "\n");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
