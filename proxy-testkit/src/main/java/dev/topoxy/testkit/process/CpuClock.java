package dev.topoxy.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the processor time of another process from the creation of the clock, in user and kernel mode.
 *
 * <p>Linux counts nanoseconds for each living thread, but only ticks of 10 ms for the whole process. The ticks are used
 * if they show that the threads lack time, because some have ended. At most 40 ms of such threads go unnoticed.
 */
public final class CpuClock {

    /** The kernel constant {@code USER_HZ}, which is 100 on all platforms that Java supports. */
    private static final double TICKS_PER_SECOND = 100;

    /** User time and kernel time are each rounded down to a tick. */
    private static final int ROUNDING_TICKS = 2;

    private final Path process;
    private final Map<Path, Long> nanosBefore;
    private final long ticksBefore;

    CpuClock(long pid) {
        this.process = Path.of("/proc", Long.toString(pid));
        this.nanosBefore = nanosByThread();
        this.ticksBefore = ticks();
    }

    public double seconds() {
        long ticks = ticks() - ticksBefore;
        long nanos = nanosByThread().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - nanosBefore.getOrDefault(thread.getKey(), 0L))
                .sum();
        return Math.max(nanos / 1e9, (ticks - ROUNDING_TICKS) / TICKS_PER_SECOND);
    }

    private long ticks() {
        try {
            String stat = Files.readString(process.resolve("stat"));
            // Field 2 is the name in parentheses, which may contain spaces. Fields 14 and 15 are utime and stime.
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
        } catch (IOException e) {
            throw new UncheckedIOException(process + " has ended", e);
        }
    }

    private Map<Path, Long> nanosByThread() {
        Map<Path, Long> nanos = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                try {
                    String schedstat = Files.readString(thread.resolve("schedstat"));
                    nanos.put(thread, Long.parseLong(schedstat.split(" ", -1)[0]));
                } catch (IOException e) {
                    if (Files.exists(thread)) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
            return nanos;
        } catch (IOException e) {
            throw new UncheckedIOException(process + " has ended", e);
        }
    }
}
