package dev.topoxy.app.api;

import dev.topoxy.app.http.AccessControl;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.BadRequestException;
import dev.topoxy.app.http.Route;
import dev.topoxy.app.json.Json;
import dev.topoxy.core.limit.HeapReservation;
import dev.topoxy.filters.application.Group;
import dev.topoxy.filters.application.GroupCatalog;
import dev.topoxy.filters.application.TopologySummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** API endpoint that finds applications, topics and stores by a part of their names. */
final class SearchApi {

    private static final int MAX_RESULTS_PER_KIND = 10;
    private static final int MAX_APPLICATIONS = 10;
    private static final int BYTES_PER_RESULT = 200;

    private final GroupCatalogs clusters;

    SearchApi(GroupCatalogs clusters) {
        this.clusters = clusters;
    }

    List<Route> routes() {
        return List.of(Route.get(
                GroupApi.CLUSTER + "/search",
                AccessControl.Access.DATA,
                (request, arguments) -> search(request, clusters.cluster(arguments.get(0)))));
    }

    /**
     * The first names of a kind that contain the query, with the applications that use them. Names that start with the
     * query come first.
     */
    private static final class Results {
        private final String kind;
        private final String query;
        private final HeapReservation memory;
        private final TreeMap<String, List<String>> applications;

        Results(String kind, String query, HeapReservation memory) {
            this.kind = kind;
            this.query = query;
            this.memory = memory;
            this.applications = new TreeMap<>(
                    Comparator.comparing((String name) -> !lowerCase(name).startsWith(query))
                            .thenComparing(Comparator.naturalOrder()));
        }

        void add(String name, String application) {
            if (!lowerCase(name).contains(query)) {
                return;
            }
            List<String> users = applications.get(name);
            if (users == null) {
                memory.acquire(bytesOf(name));
                users = new ArrayList<>(1);
                applications.put(name, users);
            }
            if (users.size() < MAX_APPLICATIONS) {
                users.add(application);
            }
            if (applications.size() > MAX_RESULTS_PER_KIND) {
                String worst = applications.lastKey();
                applications.remove(worst);
                memory.shrinkTo(memory.bytes() - bytesOf(worst));
            }
        }

        private static long bytesOf(String name) {
            return BYTES_PER_RESULT + 2L * name.length();
        }

        Stream<Json.Members> json() {
            return applications.entrySet().stream()
                    .map(result -> Json.object()
                            .with("kind", kind)
                            .with("name", result.getKey())
                            .with("applications", result.getValue()));
        }
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static AdminResponse search(AdminRequest request, GroupCatalog cluster) {
        String query = lowerCase(request.parameter("query")
                .orElseThrow(() -> new BadRequestException("Set the parameter query to a part of a name.")));
        Results applications = new Results("application", query, request.memory());
        Results topics = new Results("topic", query, request.memory());
        Results stores = new Results("store", query, request.memory());
        SummaryReader summaries = new SummaryReader(cluster);
        for (String id : cluster.ids(request.memory())) {
            applications.add(id, id);
            Optional<TopologySummary> known = summaries.read(id, summary -> {
                Stream.of(summary.reads(), summary.writes(), summary.internal())
                        .flatMap(List::stream)
                        .distinct()
                        .forEach(topic -> topics.add(topic, id));
                summary.stores().forEach(store -> stores.add(store, id));
                return summary;
            });
            if (known.isEmpty()) {
                cluster.group(id).flatMap(Group::partialTopology).stream()
                        .flatMap(topology -> topology.sourceTopics().stream())
                        .forEach(topic -> topics.add(topic, id));
            }
        }
        return AdminResponse.json(Json.object()
                .with("results", Stream.of(applications, topics, stores).flatMap(Results::json))
                .with("skipped", summaries.skipped()));
    }
}
