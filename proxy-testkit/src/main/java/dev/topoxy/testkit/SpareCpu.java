package dev.topoxy.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Measures how much of the machine's CPU time a further process could have. */
final class SpareCpu {

    private static final Path STATISTICS = Path.of("/proc/stat");

    // Columns of its first line.
    private static final int NICE = 1;
    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;
    private static final int COLUMNS = 8;

    private final long[] before;

    /** Starts a measurement. */
    SpareCpu() throws IOException {
        before = ticks();
    }

    /**
     * Returns the share of the time so far in which the cores were idle, or only ran processes of low priority.
     * Returns 0 on other systems than Linux.
     */
    double share() throws IOException {
        long[] passed = ticks();
        Arrays.setAll(passed, column -> passed[column] - before[column]);
        return (passed[NICE] + passed[IDLE] + passed[IO_WAIT])
                / Math.max(1.0, (double) Arrays.stream(passed).sum());
    }

    private static long[] ticks() throws IOException {
        if (!Files.exists(STATISTICS)) {
            return new long[COLUMNS];
        }
        return Arrays.stream(Files.readAllLines(STATISTICS).get(0).split(" +", -1))
                .skip(1)
                .limit(COLUMNS)
                .mapToLong(Long::parseLong)
                .toArray();
    }
}
