package dev.topoxy.testkit.process;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.management.JMException;
import javax.management.ObjectName;

/** Number of live objects of each class in a JVM, counted after a garbage collection. */
public record LiveObjects(Map<String, Long> byClass) {

    /** Counts the objects of this JVM. */
    public static LiveObjects count() {
        return in(histogram());
    }

    /** Counts the objects of another JVM. */
    public static LiveObjects count(ChildJvm jvm) throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(jvm.pid()),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        return in(new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    private static LiveObjects in(String histogram) {
        Map<String, Long> byClass = new HashMap<>();
        histogram.lines().map(line -> line.strip().split("\\s+", -1)).forEach(columns -> {
            if (columns.length >= 4 && columns[0].endsWith(":")) {
                byClass.merge(columns[3], Long.parseLong(columns[1]), Long::sum);
            }
        });
        return new LiveObjects(byClass);
    }

    private static String histogram() {
        try {
            return (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    public long of(String className) {
        return byClass.getOrDefault(className, 0L);
    }
}
