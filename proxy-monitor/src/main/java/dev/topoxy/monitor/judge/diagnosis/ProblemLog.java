package dev.topoxy.monitor.judge.diagnosis;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.model.application.Application;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs the start and the end of the problems of applications. The level is INFO, because WARN is reserved for problems
 * of the proxy itself.
 */
public final class ProblemLog implements Consumer<ProblemEvent> {

    /**
     * The log is rate-limited, because an outage affects many applications at once, and clients can invent any number
     * of applications.
     */
    private static final int MAX_LINES_PER_INTERVAL = 100;

    private final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(ProblemLog.class), Application.INTERVAL, MAX_LINES_PER_INTERVAL);
    private final String cluster;

    ProblemLog(String cluster) {
        this.cluster = cluster;
    }

    @Override
    public void accept(ProblemEvent event) {
        Problem problem = event.problem();
        String key = event.type() + event.application() + problem.kind() + problem.subject();
        String kind = problem.kind().name().toLowerCase(Locale.ROOT);
        String title = problem.title();
        Duration lasted = Duration.between(problem.since(), event.time()).abs();
        String length = (problem.mayHaveBegunAt().isPresent() ? "at least " : "") + HumanReadable.duration(lasted);
        String news = switch (event.type()) {
            case STARTED ->
                "started: " + title + ". " + problem.text()
                        + problem.command().map(" Run: "::concat).orElse("");
            case ENDED -> "ended after " + length + ": " + title + ".";
            case FORGOTTEN ->
                "been forgotten after " + length + ": " + title
                        + ". Topoxy no longer has the data to confirm it, so it may still exist.";
        };
        log.log(
                Level.INFO,
                key,
                "Problem {} of application {} in cluster {} has {}",
                kind,
                event.application(),
                cluster,
                news);
    }
}
