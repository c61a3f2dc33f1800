package dev.topoxy.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Process statistics from {@code /proc}. */
record ProcessStats(long pid) {

    /** The kernel constant {@code USER_HZ}, which is 100 on all platforms that Java supports. */
    private static final double TICKS_PER_SECOND = 100;

    /** Returns the processor time since the start of the process, in user and kernel mode. */
    double cpuSeconds() {
        String stat = read("stat");
        // Field 2 is the process name in parentheses, which may contain spaces. Fields 14 and 15 are utime and stime.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    double rssMebibytes() {
        return status("VmRSS");
    }

    /** Returns the resident memory without unchanged pages of files, which processes share. */
    double privateMebibytes() {
        return status("RssAnon");
    }

    double peakRssMebibytes() {
        return status("VmHWM");
    }

    private double status(String field) {
        return read("status")
                        .lines()
                        .filter(line -> line.startsWith(field + ":"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException("process " + pid + " has ended"))
                / 1024.0;
    }

    private String read(String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), file));
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " has ended", e);
        }
    }
}
