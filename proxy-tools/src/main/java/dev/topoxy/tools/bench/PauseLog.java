package dev.topoxy.tools.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/** The pauses of a JVM, according to the log of its garbage collector. */
final class PauseLog {

    private static final Pattern PAUSE = Pattern.compile("(?m) Pause .* (\\d+[.,]\\d+)ms$");
    private static final double LONG_MILLIS = 50;
    private static final double NANOS_PER_MINUTE = 60e9;

    private final Path file;
    private int charactersBefore;
    private long startNanos;

    PauseLog(Path file) {
        this.file = file;
    }

    /** Returns the Java option that writes the log. */
    String option() {
        return "-Xlog:gc:file=" + file + "::filecount=0";
    }

    void start() throws IOException {
        charactersBefore = Files.readString(file).length();
        startNanos = System.nanoTime();
    }

    /** Returns the time in all pauses and in long pauses since the start. */
    Map<BenchMetric, Double> perMinute() throws IOException {
        String log = Files.readString(file).substring(charactersBefore);
        double minutes = (System.nanoTime() - startNanos) / NANOS_PER_MINUTE;
        return Map.of(
                BenchMetric.PAUSE_MILLIS_PER_MINUTE,
                millis(log).sum() / minutes,
                BenchMetric.LONG_PAUSE_MILLIS_PER_MINUTE,
                millis(log).filter(pause -> pause > LONG_MILLIS).sum() / minutes);
    }

    private static DoubleStream millis(String log) {
        return PAUSE.matcher(log)
                .results()
                .mapToDouble(pause -> Double.parseDouble(pause.group(1).replace(',', '.')));
    }
}
