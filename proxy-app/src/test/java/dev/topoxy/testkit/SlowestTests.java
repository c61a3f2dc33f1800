package dev.topoxy.testkit;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints the ten slowest tests of this JVM that took at least a second. JUnit finds this class as a service. */
public final class SlowestTests implements LauncherSessionListener, TestExecutionListener {

    private static final int PRINTED = 10;

    private final Map<TestIdentifier, Long> startedAt = new ConcurrentHashMap<>();
    private final Map<String, Duration> took = new ConcurrentHashMap<>();

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        session.getLauncher().registerTestExecutionListeners(this);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        startedAt.put(test, System.nanoTime());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = startedAt.remove(test);
        if (test.isTest() && start != null) {
            took.put(name(test), Duration.ofNanos(System.nanoTime() - start));
        }
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        took.entrySet().stream()
                .filter(each -> each.getValue().toSeconds() >= 1)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(PRINTED)
                .forEach(each ->
                        System.out.printf("%6.1f s  %s%n", each.getValue().toMillis() / 1000.0, each.getKey()));
    }

    private static String name(TestIdentifier test) {
        String type = test.getSource()
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getClassName())
                .orElse("");
        return type.substring(type.lastIndexOf('.') + 1) + "." + test.getDisplayName();
    }
}
