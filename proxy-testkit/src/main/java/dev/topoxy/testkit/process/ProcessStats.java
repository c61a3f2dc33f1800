package dev.topoxy.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Process statistics from {@code /proc} and {@code jcmd}. */
public record ProcessStats(long pid) {

    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");

    public CpuClock startCpuClock() {
        return new CpuClock(pid);
    }

    public double rssMebibytes() {
        return status("VmRSS");
    }

    /** Returns the resident memory without unchanged pages of files, which processes share. */
    public double privateMebibytes() {
        return status("RssAnon");
    }

    public double peakRssMebibytes() {
        return status("VmHWM");
    }

    /** Returns the heap that a JVM uses after a garbage collection. */
    public double heapMebibytes() {
        Matcher total = TOTAL.matcher(jcmd("GC.class_histogram"));
        if (!total.find()) {
            throw new IllegalStateException("jcmd printed no histogram for process " + pid);
        }
        return Long.parseLong(total.group(1)) / 1024.0 / 1024;
    }

    private String jcmd(String command) {
        String program = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try {
            Process process = new ProcessBuilder(program, Long.toString(pid), command)
                    .redirectErrorStream(true)
                    .start();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
