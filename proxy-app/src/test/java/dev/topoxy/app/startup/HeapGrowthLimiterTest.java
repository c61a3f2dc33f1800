package dev.topoxy.app.startup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Jdks;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HeapGrowthLimiterTest {

    /** The peaks of a run, in MiB. */
    private record Peaks(long heapSize, long oldGenerationUsed) {}

    /** Keeps some thousand arrays of 1 KB, each long enough to reach the old generation. Prints the peaks. */
    static final class Churn {
        private Churn() {}

        public static void main(String[] args) {
            HeapGrowthLimiter growth = new HeapGrowthLimiter();
            byte[][] live = new byte[Integer.parseInt(args[0])][];
            long largest = 0;
            for (int i = 0; i < 500_000; i++) {
                live[i % live.length] = new byte[1_000];
                if (i % 5_000 == 0) {
                    largest = Math.max(largest, Runtime.getRuntime().totalMemory());
                    growth.check();
                }
            }
            long old = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals("Tenured Gen"))
                    .mapToLong(pool -> pool.getPeakUsage().getUsed())
                    .max()
                    .orElseThrow();
            System.out.print((largest >> 20) + " " + (old >> 20));
        }
    }

    @Test
    void garbage_does_not_make_the_heap_grow_to_its_maximum_in_the_java_of_the_image() throws Exception {
        assertThat(churn(Jdks.assumeInstalled(25), 6_000).heapSize).isLessThan(128);
    }

    @Test
    void garbage_does_not_fill_the_spare_part_of_the_old_generation() throws Exception {
        // For 40 MiB of live data, the old generation has over 120 MiB.
        assertThat(churn(Path.of(System.getProperty("java.home")), 40_000).oldGenerationUsed)
                .isLessThan(100);
    }

    private static Peaks churn(Path javaHome, int arrays) throws Exception {
        Process process = new ProcessBuilder(
                        javaHome.resolve("bin/java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xms16m",
                        "-Xmx1g",
                        "-XX:MinHeapFreeRatio=68",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Churn.class.getName(),
                        String.valueOf(arrays))
                .start();
        String[] peaks = new String(process.getInputStream().readAllBytes(), UTF_8).split(" ", -1);
        assertThat(process.waitFor()).isZero();
        return new Peaks(Long.parseLong(peaks[0]), Long.parseLong(peaks[1]));
    }
}
