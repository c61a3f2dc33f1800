package dev.topoxy.reporting;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints where the tests of a JVM are waiting if none has started or ended for a long time. JUnit's timeout only
 * interrupts a thread, so a wait that ignores interrupts would hang the build without a word. JUnit finds this class as a
 * service.
 */
public final class StallReporter implements TestExecutionListener {

    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final int FRAMES = 25;

    private CompletableFuture<Boolean> isStalled = new CompletableFuture<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        expectProgressAfter("the start of " + test.getUniqueId());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        expectProgressAfter("the end of " + test.getUniqueId());
    }

    private synchronized void expectProgressAfter(String event) {
        Thread thread = Thread.currentThread();
        isStalled.complete(false);
        isStalled = new CompletableFuture<>();
        isStalled
                .completeOnTimeout(true, PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .thenAccept(stalled -> {
                    if (stalled) {
                        report(event, thread);
                    }
                });
    }

    private static void report(String event, Thread thread) {
        String stack = Stream.of(thread.getStackTrace())
                .limit(FRAMES)
                .map(frame -> "\n    at " + frame)
                .collect(Collectors.joining());
        FailureReporter.CONSOLE.println("STILL RUNNING " + PATIENCE.toMinutes() + " minutes after " + event + stack);
    }
}
