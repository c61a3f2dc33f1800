package dev.topoxy.app.api;

import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** API endpoint that finds applications, topics and state stores by a part of their names. */
record SearchApi(ClusterLookup clusters) {

    private static final int MAX_RESULTS_PER_KIND = 10;
    private static final int MAX_APPLICATIONS = 10;

    record SearchResults(List<Result> results, int skipped) {}

    /** @param missing true for a topic that the brokers are known not to have; otherwise null */
    record Result(
            String kind,
            String name,
            List<String> applications,
            @Nullable Boolean missing) {}

    Route route() {
        return Route.get(ClusterLookup.CLUSTER + "/search", request -> AdminResponse.json(search(request)));
    }

    private SearchResults search(AdminRequest request) {
        GroupCatalog cluster = clusters.groups(request);
        String query = lowerCase(request.parameter("query")
                .orElseThrow(() -> HttpException.badRequest("Set the parameter query to a part of a name.")));
        Matches applications = new Matches("application", query);
        Matches topics = new Matches("topic", query);
        Matches stores = new Matches("store", query);
        cluster.allIds().forEach(id -> applications.add(id, id));
        TopicDirectory directory = new TopicDirectory(clusters.applications(request));
        directory.all().forEach(each -> {
            each.names().forEach(topic -> topics.add(topic, each.application()));
            each.stores().forEach(store -> stores.add(store, each.application()));
        });
        clusters.applications(request).missingAmong(topics.best.keySet()).forEach(topics::markMissing);
        return new SearchResults(
                Stream.of(applications, topics, stores)
                        .flatMap(each -> each.best.values().stream())
                        .toList(),
                directory.skipped());
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /**
     * The best matches among the names of one kind, such as topics. Names that start with the query come first, and
     * then names that only contain it.
     */
    private static final class Matches {
        private final String kind;
        private final String query;
        private final TreeMap<String, Result> best;

        Matches(String kind, String query) {
            this.kind = kind;
            this.query = query;
            this.best = new TreeMap<>(
                    Comparator.comparing((String name) -> !lowerCase(name).startsWith(query))
                            .thenComparing(Comparator.naturalOrder()));
        }

        void markMissing(String name) {
            best.computeIfPresent(name, (same, result) -> new Result(kind, name, result.applications, true));
        }

        void add(String name, String application) {
            if (!lowerCase(name).contains(query)) {
                return;
            }
            Result result = best.computeIfAbsent(name, first -> new Result(kind, name, new ArrayList<>(), null));
            if (result.applications.size() < MAX_APPLICATIONS) {
                result.applications.add(application);
            }
            if (best.size() > MAX_RESULTS_PER_KIND) {
                best.pollLastEntry();
            }
        }
    }
}
