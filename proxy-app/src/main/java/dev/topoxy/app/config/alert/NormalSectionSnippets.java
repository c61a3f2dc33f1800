package dev.topoxy.app.config.alert;

import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Quantities;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.application.SiblingGroups;
import dev.topoxy.monitor.model.offset.PartitionOffsets.Trend;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes YAML snippets for the section {@code normal} of the configuration file. A user pastes a snippet to declare
 * that a reported problem or risk of an application is intended, which stops its alerts.
 */
public final class NormalSectionSnippets {

    /**
     * The time limits that are suggested. The last three leave some slack for jobs that run every hour, day or week.
     */
    private static final List<String> LIMITS = List.of("15m", "90m", "25h", "8d");

    /** The kinds of problems that a user may intend. All other kinds are failures. */
    private static final Set<Problem.Kind> MAY_BE_INTENDED = EnumSet.of(
            Problem.Kind.OPEN_TRANSACTION,
            Problem.Kind.STOPPED,
            Problem.Kind.THROTTLED,
            Problem.Kind.HOT_PARTITION,
            Problem.Kind.NO_PROGRESS,
            Problem.Kind.FALLING_BEHIND,
            Problem.Kind.RECORDS_LOST,
            Problem.Kind.RECORDS_REPEATED,
            Problem.Kind.STREAM_TIME_AHEAD,
            Problem.Kind.STATE_LOST,
            Problem.Kind.RECORDS_DROPPED,
            Problem.Kind.UNEVEN_TASKS);

    private static final String UNKNOWN_RETENTION =
            "# Only if the input keeps its records for longer than they wait:\n    ";

    private NormalSectionSnippets() {}

    /**
     * Returns the snippet for a problem. Returns empty if the problem cannot be intended, or if the application's name
     * cannot be written as a pattern, for example because it contains {@code *}.
     *
     * @param retention how long the input topics keep records, if that is known and limited. No snippet is offered that
     *     would let records wait for more than half of this time without an alert.
     */
    public static Optional<String> of(
            String cluster, Application application, Problem problem, Optional<Duration> retention) {
        Problem.Kind kind = problem.kind();
        if (kind == Problem.Kind.FALLING_BEHIND && mayGrow(application, problem)) {
            return Optional.empty();
        }
        Duration lasted = Duration.between(problem.estimatedStart(), application.time());
        Duration waited =
                Collections.max(List.of(lasted, application.offsets().age().orElse(Duration.ZERO)));
        Optional<String> setting = MAY_BE_INTENDED.contains(kind) ? Optional.of(ignore(kind)) : Optional.empty();
        // A stopped group with a generated id never starts again, so no time limit would be long enough. Its snippet
        // ignores the problem instead.
        if (kind == Problem.Kind.STOPPED
                && SiblingGroups.pattern(application.name()).isEmpty()) {
            setting = limit(kind, NormalSection.MAX_STOPPED, lasted, retention);
        } else if (problem.isDelay()) {
            setting = limit(kind, NormalSection.MAX_DELAY, waited, retention);
        }
        return setting.flatMap(line -> entry(cluster, application.name(), line));
    }

    /** A lag that grows exceeds any limit in the end, so a limit would only postpone the alert. */
    private static boolean mayGrow(Application application, Problem problem) {
        return problem.topic()
                .map(topic -> application.figures(topic::equals).offsets().partitions())
                .map(partitions -> Trend.sum(partitions).map(Trend::grows).orElse(true))
                .orElse(false);
    }

    /** Returns the snippet for a risk, or empty if the application's name cannot be written as a pattern. */
    public static Optional<String> of(String cluster, Application application, Risk risk) {
        return entry(cluster, application.name(), ignore(risk.kind()));
    }

    private static Optional<String> limit(
            Problem.Kind kind, ConfigKey<Duration> key, Duration exceeded, Optional<Duration> retention) {
        long longest = retention.map(kept -> kept.toMillis() / 2).orElse(Long.MAX_VALUE);
        Optional<String> setting = LIMITS.stream()
                .filter(limit -> millis(limit) > exceeded.toMillis() && millis(limit) <= longest)
                .findFirst()
                .map(limit -> key.name() + ": " + limit);
        return retention.isPresent() ? setting : Optional.of(UNKNOWN_RETENTION + setting.orElse(ignore(kind)));
    }

    private static long millis(String limit) {
        return Long.parseLong(Quantities.millis(limit));
    }

    private static String ignore(Enum<?> kind) {
        return NormalSection.IGNORE.name() + ": [" + NormalSection.word(kind) + "]";
    }

    private static Optional<String> entry(String cluster, String application, String setting) {
        String pattern = SiblingGroups.pattern(application).orElse(application);
        // No pattern matches just this name: a star cannot be escaped, and the parser strips white space around values.
        if (application.isEmpty()
                || pattern.equals("*")
                || application.contains("*")
                || !application.equals(application.strip())) {
            return Optional.empty();
        }
        return Optional.of(NormalSection.NAME + ":\n"
                + "  - " + NormalSection.APPLICATIONS.name() + ": [" + quoted(pattern) + "]\n"
                + "    " + NormalSection.CLUSTERS.name() + ": [" + quoted(cluster) + "]\n"
                + "    " + setting + "\n");
    }

    /**
     * Quotes a text as a YAML string of printable ASCII. Dollar signs are doubled, so that the text is not read as an
     * environment variable.
     */
    private static String quoted(String text) {
        return text.codePoints()
                .mapToObj(each -> switch (each) {
                    case '"', '\\' -> "\\" + (char) each;
                    case '$' -> "$$";
                    default ->
                        each >= ' ' && each <= '~'
                                ? Character.toString(each)
                                : (Character.isBmpCodePoint(each) ? "\\u%04x" : "\\U%08x").formatted(each);
                })
                .collect(Collectors.joining("", "\"", "\""));
    }
}
