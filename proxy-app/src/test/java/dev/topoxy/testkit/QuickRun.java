package dev.topoxy.testkit;

/**
 * A plain {@code mvn verify}. It starts too few brokers to gain from writing a {@link CdsArchive}, and leaves out the
 * conformance scenarios that wait for a minute.
 */
public final class QuickRun {

    private QuickRun() {}

    public static boolean isActive() {
        return Boolean.getBoolean("test.quick");
    }
}
