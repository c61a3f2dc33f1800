package dev.topoxy.app.api;

import dev.topoxy.app.config.ClusterConfig;
import dev.topoxy.app.http.AccessControl;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.NotFoundException;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.Json;
import dev.topoxy.app.metrics.Metrics;
import dev.topoxy.app.metrics.PrometheusExport;
import dev.topoxy.filters.application.Application;
import dev.topoxy.filters.application.Applications;
import dev.topoxy.filters.application.Applications.Entry;
import dev.topoxy.filters.application.Applications.Status;
import dev.topoxy.filters.telemetry.TelemetrySettings;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** API endpoints for the current state of applications. */
final class ApplicationApi {

    private static final String METRICS = "/metrics/applications";
    private static final String APPLICATIONS = GroupApi.CLUSTER + "/applications";
    private static final String APPLICATION = APPLICATIONS + "/{application}";

    private static final int MAX_PER_PAGE = 1_000;
    private static final int DEFAULT_PER_PAGE = 500;
    private static final int HISTORY_MINUTES = 60;

    /** Estimated heap size of the details of one application in a response. */
    private static final int DETAILS_BYTES = 64 * 1024;

    private final List<Applications> clusters;

    private ApplicationApi(List<Applications> clusters) {
        this.clusters = List.copyOf(clusters);
    }

    static List<Route> routes(List<Applications> clusters) {
        ApplicationApi api = new ApplicationApi(clusters);
        return List.of(
                Route.get(
                        APPLICATIONS,
                        AccessControl.Access.DATA,
                        (request, arguments) -> AdminResponse.json(list(request, api.cluster(arguments.get(0))))),
                Route.get(
                        APPLICATION,
                        AccessControl.Access.DATA,
                        (request, arguments) ->
                                AdminResponse.json(details(request, api.cluster(arguments.get(0)), arguments.get(1)))),
                Route.get(
                        APPLICATION + "/history",
                        AccessControl.Access.DATA,
                        (request, arguments) -> history(request, api.cluster(arguments.get(0)), arguments.get(1))),
                Route.get(
                        GroupApi.CLUSTER + "/events",
                        AccessControl.Access.DATA,
                        (request, arguments) -> event(request, api.cluster(arguments.get(0)))));
    }

    /** Returns the route for the Prometheus metrics of the clusters that export them. */
    static Route metricsRoute(List<ClusterConfig> configs, List<Applications> clusters) {
        List<String> enabled = configs.stream()
                .filter(config ->
                        config.telemetry().filter(TelemetrySettings::prometheus).isPresent())
                .map(ClusterConfig::name)
                .toList();
        List<Applications> exported = clusters.stream()
                .filter(cluster -> enabled.contains(cluster.groups().cluster()))
                .toList();
        return Route.get(
                METRICS,
                AccessControl.Access.DATA,
                (request, arguments) ->
                        AdminResponse.ok(Metrics.CONTENT_TYPE, out -> PrometheusExport.write(exported, out)));
    }

    private Applications cluster(String name) {
        return clusters.stream()
                .filter(cluster -> cluster.groups().cluster().equals(name))
                .findFirst()
                .orElseThrow(() -> new NotFoundException(
                        "There is no such cluster, or topology descriptions and telemetry are disabled for it."));
    }

    private static Application find(Applications applications, String name) {
        return applications.find(name).orElseThrow(() -> new NotFoundException("There is no such application."));
    }

    private static Json.Members list(AdminRequest request, Applications applications) {
        int offset = request.number("offset", 0, 0, Integer.MAX_VALUE);
        int limit = request.number("limit", DEFAULT_PER_PAGE, 1, MAX_PER_PAGE);
        String search = request.parameter("search").orElse("").toLowerCase(Locale.ROOT);
        List<Entry> all = applications.list(request.memory());
        Map<Status, Integer> counts = new EnumMap<>(Status.class);
        all.forEach(entry -> counts.merge(entry.status(), 1, Integer::sum));
        Json.Members numbers = Json.object();
        Arrays.stream(Status.values())
                .forEach(status -> numbers.with(GroupJson.word(status), counts.getOrDefault(status, 0)));
        SummaryReader summaries = new SummaryReader(applications.groups());
        List<Entry> found = all.stream()
                .filter(entry -> search.isEmpty() || summaries.matches(entry.name(), search))
                .toList();
        return Json.object()
                .with("time", time())
                .with("cluster", applications.groups().cluster())
                .with("total", found.size())
                .with("complete", applications.groups().isLoaded())
                .with("counts", numbers)
                .with(
                        "applications",
                        found.stream()
                                .skip(offset)
                                .limit(limit)
                                .flatMap(entry -> applications
                                        .find(entry.name())
                                        .map(application -> new ApplicationJson(applications, application).summary())
                                        .stream()));
    }

    /** Returns the current time with a precision of 10 s, so that it alone does not make two responses differ. */
    private static Instant time() {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        return now.minusSeconds(now.getEpochSecond() % 10);
    }

    private static Json.Members details(AdminRequest request, Applications applications, String name) {
        request.memory().acquire(DETAILS_BYTES);
        Application application = find(applications, name);
        return Json.object()
                .with("time", time())
                .withAll(new ApplicationJson(applications, application)
                        .details(new SummaryReader(applications.groups()).read(name, summary -> summary)));
    }

    private static AdminResponse history(AdminRequest request, Applications applications, String name) {
        int minutes = request.number("minutes", HISTORY_MINUTES, 1, HISTORY_MINUTES);
        request.memory().acquire(DETAILS_BYTES);
        return AdminResponse.json(find(applications, name)
                .history()
                .map(history -> ApplicationJson.history(history, minutes))
                .orElseThrow(() -> new NotFoundException("The application reports no metrics.")));
    }

    /** Returns the event that a stream sends now. */
    private static AdminResponse event(AdminRequest request, Applications applications) {
        Optional<String> name = request.parameter("application");
        return name.isPresent()
                ? AdminResponse.event("application", details(request, applications, name.get()))
                : AdminResponse.event("applications", list(request, applications));
    }
}
