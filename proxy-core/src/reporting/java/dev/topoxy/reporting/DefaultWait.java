package dev.topoxy.reporting;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Sets how long {@code await()} waits without {@code atMost}. Awaitility's own 10 seconds are too short for a busy
 * machine, and a longer limit only delays a test that fails. JUnit finds this class as a service.
 *
 * <p>A wait of an integration test polls less often after its first seconds. Most polls are requests to a broker or a
 * proxy, and take the CPU time that these need to get done.
 */
public final class DefaultWait implements TestExecutionListener {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration QUICK = Duration.ofMillis(100);
    private static final Duration SLOW = Duration.ofMillis(400);
    private static final int QUICK_POLLS = 15;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        Awaitility.setDefaultTimeout(TIMEOUT);
        if (Boolean.getBoolean("test.integration")) {
            Awaitility.setDefaultPollInterval((count, previous) -> count <= QUICK_POLLS ? QUICK : SLOW);
            Awaitility.setDefaultPollDelay(QUICK);
        }
    }
}
