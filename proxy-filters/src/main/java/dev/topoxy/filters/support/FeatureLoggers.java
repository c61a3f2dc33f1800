package dev.topoxy.filters.support;

import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps the name of a class to the name of its logger. Operators have logger names in their configurations, so a logger
 * keeps its name when the class moves to another package. For example, the classes in
 * {@code dev.topoxy.monitor.judge.diagnosis} log under {@code dev.topoxy.filters.diagnosis}.
 */
public final class FeatureLoggers {

    private static final String ROOT = "dev.topoxy.filters.";
    private static final String MONITOR = "dev.topoxy.monitor.";

    /**
     * The package that the monitor's classes had in Topoxy 0.2. The API that sets log levels also accepts class names
     * with this package.
     */
    private static final String MONITOR_OF_0_2 = ROOT + "monitor.";

    private record Prefix(String ofClass, String ofLogger) {}

    /** The first prefix that matches a class name is used. */
    private static final List<Prefix> PREFIXES = List.of(
            new Prefix(MONITOR + "observe.group.RosterQuery", ROOT + "group.RosterFilter"),
            new Prefix(MONITOR + "share.transport.", ROOT + "description.store.kafka."),
            new Prefix(MONITOR + "observe.", ROOT),
            new Prefix(MONITOR + "share.", ROOT),
            new Prefix(MONITOR + "model.", ROOT),
            new Prefix(MONITOR + "judge.", ROOT),
            new Prefix(MONITOR + "report.", ROOT),
            new Prefix(MONITOR, ROOT + "cluster."),
            new Prefix(ROOT + "coordinator.version.", ROOT + "version."));

    private FeatureLoggers() {}

    public static Logger of(Class<?> type) {
        return LoggerFactory.getLogger(nameOf(type.getName()));
    }

    /** Returns the name of the logger of a class. */
    public static String nameOf(String className) {
        String current = className.replace(MONITOR_OF_0_2, MONITOR);
        return PREFIXES.stream()
                .filter(prefix -> current.startsWith(prefix.ofClass))
                .map(prefix -> prefix.ofLogger + current.substring(prefix.ofClass.length()))
                .findFirst()
                .orElse(className);
    }

    /** Returns the class names that could map to this logger name. The classes need not exist. */
    public static Stream<String> classNames(String logger) {
        return Stream.concat(
                Stream.of(logger),
                PREFIXES.stream()
                        .filter(prefix -> logger.startsWith(prefix.ofLogger))
                        .map(prefix -> prefix.ofClass + logger.substring(prefix.ofLogger.length())));
    }
}
