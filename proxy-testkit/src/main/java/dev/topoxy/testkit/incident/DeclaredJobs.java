package dev.topoxy.testkit.incident;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The scenarios whose application is a job, as its operator would declare to every proxy. */
final class DeclaredJobs {

    private static final Map<String, Duration> MAX_STOPPED = Map.of(
            "batch-job", Duration.ofHours(1),
            "markers-after-stop", Duration.ofHours(1),
            "job-returns", Duration.ofMinutes(3),
            "job-stays-away", Duration.ofMinutes(3));

    private DeclaredJobs() {}

    static Optional<Duration> maxStopped(String application) {
        return Optional.ofNullable(MAX_STOPPED.get(application));
    }

    /** Returns the section {@code normal} of the configuration file. */
    static String yaml() {
        return MAX_STOPPED.entrySet().stream()
                .map(job -> "  - {applications: [" + job.getKey() + "], max.stopped.ms: "
                        + job.getValue().toMillis() + "}\n")
                .collect(Collectors.joining("", "normal:\n", ""));
    }
}
