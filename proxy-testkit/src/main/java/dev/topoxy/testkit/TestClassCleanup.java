package dev.topoxy.testkit;

import dev.topoxy.testkit.broker.SharedBrokers;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Reports open clients and stops unused shared brokers after each test class, and stops all brokers after the last one.
 * JUnit finds this class as a service.
 */
public final class TestClassCleanup implements LauncherSessionListener, TestExecutionListener {

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        session.getLauncher().registerTestExecutionListeners(this);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.getSource().orElse(null) instanceof ClassSource source
                && !source.getJavaClass().isMemberClass()) {
            LeftoverClients.report(source.getClassName());
            SharedBrokers.stopLeastRecentlyUsed();
        }
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        SharedBrokers.stopAll();
    }
}
