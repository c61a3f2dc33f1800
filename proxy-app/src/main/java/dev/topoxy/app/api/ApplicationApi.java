package dev.topoxy.app.api;

import dev.topoxy.app.api.ApplicationSummary.Description;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.observe.telemetry.MetricsHistory;
import dev.topoxy.monitor.report.timeline.Timeline;
import dev.topoxy.monitor.round.Verdict;
import dev.topoxy.monitor.round.Verdict.Status;
import dev.topoxy.monitor.view.Applications;
import dev.topoxy.monitor.view.SharedProblem;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API endpoints for the current state of applications.
 *
 * @param shortages returns a message for each part of the proxy that has reached its memory limit
 */
record ApplicationApi(ClusterLookup clusters, Supplier<List<String>> shortages, ApplicationSummaryCache summaries) {

    private static final String APPLICATIONS = ClusterLookup.CLUSTER + "/applications";
    private static final String APPLICATION = APPLICATIONS + "/{application}";
    private static final int MAX_PER_PAGE = 1_000;
    private static final int DEFAULT_PER_PAGE = 500;
    private static final int HISTORY_MINUTES = 60;

    /**
     * The API response with an application's recent rates, lag and latency, at regular intervals until {@code end}.
     * Unknown values are null.
     */
    record History(
            Instant end,
            long intervalMs,
            List<@Nullable Double> in,
            List<@Nullable Double> out,
            List<@Nullable Double> lag,
            List<@Nullable Double> latencyMs,
            Map<String, List<@Nullable Double>> lagByTopic) {}

    /** An application before it is sorted into the list. */
    private record Candidate(Verdict verdict, Status status, Description description) {

        /** Within a status, applications with a problem or a failed topology description come first. */
        static final Comparator<Candidate> ORDER = Comparator.comparing(Candidate::status)
                .thenComparing(each -> each.verdict.problems().isEmpty() && !each.description.hasFailed());
    }

    ApplicationApi(ClusterLookup clusters, Supplier<List<String>> shortages) {
        this(clusters, shortages, new ApplicationSummaryCache());
    }

    List<Route> routes() {
        return List.of(
                Route.get(APPLICATIONS, request -> AdminResponse.json(list(request))),
                Route.get(
                        APPLICATION, request -> AdminResponse.json(details(request, request.argument("application")))),
                Route.get(APPLICATION + "/history", request -> AdminResponse.json(history(request))),
                Route.get(APPLICATION + "/timeline", request -> AdminResponse.json(timeline(request))),
                Route.get(ClusterLookup.CLUSTER + "/events", this::event));
    }

    /** Returns the current server-sent event: the details of one application, or the list of all applications. */
    private AdminResponse event(AdminRequest request) {
        return request.parameter("application")
                .map(name -> AdminResponse.event("application", details(request, name)))
                .orElseGet(() -> AdminResponse.event("applications", list(request)));
    }

    private ApplicationList list(AdminRequest request) {
        Applications cluster = clusters.applications(request);
        int offset = request.number("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.number("limit", DEFAULT_PER_PAGE, 1, MAX_PER_PAGE);
        String search = request.parameter("search").orElse("").toLowerCase(Locale.ROOT);
        cluster.demandAll();
        List<String> gaps = new ArrayList<>(shortagesAnd(cluster.whyIncomplete()));
        gaps.addAll(cluster.discoveryGaps());
        gaps.addAll(cluster.groups().conflicts());
        // Read before the list, which may then only have become more complete.
        boolean isComplete = cluster.isComplete() && gaps.isEmpty();
        Optional<String> incomplete = cluster.groups().isLoaded()
                ? cluster.whyStoppedAreMissing()
                : Optional.of("Topoxy has yet to read the description store.");
        List<Verdict> all = cluster.list();
        Map<String, Integer> counts = new LinkedHashMap<>();
        Arrays.stream(Status.values()).forEach(status -> counts.put(JsonRecords.word(status), 0));
        all.forEach(verdict -> counts.merge(JsonRecords.word(verdict.status()), 1, Integer::sum));
        GroupCatalog groups = cluster.groups();
        List<Candidate> candidates = all.stream()
                .map(verdict -> new Candidate(verdict, verdict.status(), Description.of(groups, verdict.name())))
                .toList();
        TopicDirectory names = new TopicDirectory(cluster);
        List<Candidate> found = candidates.stream()
                .filter(each -> names.matches(each.verdict.name(), search))
                .sorted(Candidate.ORDER)
                .toList();
        List<ApplicationList.Item> page = found.stream()
                .skip(offset)
                .limit(limit)
                .map(each -> summaries.get(cluster, each.verdict, each.description))
                .map(summary -> ApplicationList.Item.of(cluster, summary))
                .toList();
        return new ApplicationList(
                time(),
                groups.cluster(),
                found.size(),
                isComplete,
                incomplete.orElse(null),
                !cluster.isMonitored(),
                counts,
                (int) candidates.stream()
                        .filter(each -> each.description.hasFailed())
                        .count(),
                page,
                SharedProblem.in(all).stream().map(ApplicationList.Shared::of).toList(),
                cluster.rejectedClients().stream()
                        .map(client -> ApplicationList.Rejected.of(client, all))
                        .toList(),
                gaps,
                clusters.obstacles(request));
    }

    private ApplicationDetails details(AdminRequest request, String name) {
        Applications cluster = clusters.applications(request);
        return ApplicationDetails.of(cluster, find(cluster, name), time(), shortagesAnd(cluster.whyIncomplete(name)));
    }

    private List<String> shortagesAnd(Optional<String> missing) {
        return Stream.concat(shortages.get().stream(), missing.stream()).toList();
    }

    private static Verdict find(Applications cluster, String name) {
        cluster.demand(name);
        return cluster.find(name).orElseThrow(() -> unknown(cluster.whyIncomplete(name)));
    }

    /** Returns the applications of the requested cluster. Responds with status 404 if monitoring is off. */
    private Applications monitored(AdminRequest request) {
        Applications cluster = clusters.applications(request);
        if (!cluster.isMonitored()) {
            throw HttpException.notFound(Applications.MONITORING_OFF);
        }
        return cluster;
    }

    private static HttpException unknown(Optional<String> missing) {
        return HttpException.notFound("There is no such application"
                + missing.map(reason -> " so far. " + reason).orElse("."));
    }

    /**
     * Returns the current time, rounded down to 10 s. An exact time would make every response differ from the previous
     * one, even if the data is unchanged.
     */
    private static Instant time() {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        return now.minusSeconds(now.getEpochSecond() % 10);
    }

    private TimelineReport timeline(AdminRequest request) {
        int most = (int) Timeline.LENGTH.toMinutes();
        Duration length = Duration.ofMinutes(request.number("minutes", most, 1, most));
        Applications cluster = monitored(request);
        String name = request.argument("application");
        cluster.demand(name);
        Optional<String> gap = cluster.whyIncomplete(name);
        // The history is read first, so that none of its values is newer than the timeline's end.
        Optional<MetricsHistory> history = cluster.verdictOn(name).application().history();
        return TimelineReport.of(name, cluster.timeline(name).orElseThrow(() -> unknown(gap)), history, length, gap);
    }

    private History history(AdminRequest request) {
        int minutes = request.number("minutes", HISTORY_MINUTES, 1, HISTORY_MINUTES);
        MetricsHistory history = find(monitored(request), request.argument("application"))
                .application()
                .history()
                .orElseThrow(() -> HttpException.notFound("Neither offsets nor metrics of the application are known."));
        int count = (int) Duration.ofMinutes(minutes).dividedBy(history.interval());
        Map<String, List<@Nullable Double>> lagByTopic = new LinkedHashMap<>();
        history.lagByTopic().forEach((topic, lag) -> lagByTopic.put(topic, last(lag, count)));
        return new History(
                history.end(),
                history.interval().toMillis(),
                last(history.consumed(), count),
                last(history.produced(), count),
                last(history.lag(), count),
                last(history.latency(), count),
                lagByTopic);
    }

    private static List<@Nullable Double> last(float[] values, int count) {
        List<@Nullable Double> last = new ArrayList<>();
        for (int i = Math.max(0, values.length - count); i < values.length; i++) {
            last.add(Numbers.rounded(OptionalDouble.of(values[i])));
        }
        return last;
    }
}
