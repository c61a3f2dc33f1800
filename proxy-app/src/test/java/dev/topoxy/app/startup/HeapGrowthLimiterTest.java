package dev.topoxy.app.startup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.Jdks;
import org.junit.jupiter.api.Test;

/** Needs Java 25, like the container image. */
class HeapGrowthLimiterTest {

    /** Keeps 6 MB, long enough for each array to reach the old generation. Prints the largest heap in MiB. */
    static final class Churn {
        private Churn() {}

        public static void main(String[] args) {
            HeapGrowthLimiter growth = new HeapGrowthLimiter();
            byte[][] live = new byte[6_000][];
            long largest = 0;
            for (int i = 0; i < 500_000; i++) {
                live[i % live.length] = new byte[1_000];
                if (i % 5_000 == 0) {
                    largest = Math.max(largest, Runtime.getRuntime().totalMemory());
                    growth.check();
                }
            }
            System.out.print(largest >> 20);
        }
    }

    @Test
    void garbage_does_not_make_the_heap_grow_to_its_maximum() throws Exception {
        Process process = new ProcessBuilder(
                        Jdks.assumeInstalled(25).resolve("bin/java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xms16m",
                        "-Xmx1g",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Churn.class.getName())
                .start();
        String largest = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).isZero();
        assertThat(Long.parseLong(largest)).isLessThan(128);
    }
}
