package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Diagram;
import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.http.AdminRequest;
import dev.topoxy.app.http.AdminResponse;
import dev.topoxy.app.http.HttpException;
import dev.topoxy.app.http.Route;
import dev.topoxy.core.limit.HeapSize;
import dev.topoxy.monitor.model.topic.ApplicationTopics;
import dev.topoxy.monitor.model.topic.TopicDirectory;
import dev.topoxy.monitor.model.topic.TopicDirectory.Links;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API endpoints that show how groups are connected: which groups use a state store,
 * and the lineage (the input and output topics of all groups). The field {@code skipped} of a response counts the
 * topology descriptions that could not be read.
 *
 * @param maxBytes the most heap that the lineage may take
 */
record LineageApi(ClusterLookup clusters, Drawings drawings, long maxBytes) {

    private static final String LINEAGE = ClusterLookup.CLUSTER + "/lineage";

    record StoreUsers(String store, List<String> users, int skipped) {}

    /** @param missingTopics those of the topics that the brokers are known not to have, sorted */
    record Lineage(List<Topics> applications, List<String> missingTopics, int skipped) {}

    /**
     * The external topics of an application.
     *
     * @param writes the output topics, and the internal topics that an application has as an input; null if the
     *     application has no topology description and Topoxy has seen no writes
     * @param writesPartial true if the application has no topology description, so that {@code writes} only has the
     *     topics that Topoxy has seen it write so far
     */
    record Topics(
            String group,
            List<String> reads,
            @Nullable List<String> writes,
            @Nullable Boolean writesPartial) {

        static Topics of(Links links) {
            if (links.isDescribed()) {
                return new Topics(links.application(), links.reads(), links.writes(), null);
            }
            return links.writes().isEmpty()
                    ? new Topics(links.application(), links.reads(), null, null)
                    : new Topics(links.application(), links.reads(), links.writes(), true);
        }
    }

    List<Route> routes() {
        return List.of(
                Route.get(ClusterLookup.CLUSTER + "/stores/{store}", request -> AdminResponse.json(store(request))),
                Route.heavy(LINEAGE, request -> AdminResponse.json(lineage(request))),
                Route.heavy(LINEAGE + ".svg", request -> drawings.svg(() -> diagram(request), "", "Lineage")),
                Route.heavy(LINEAGE + ".dot", request -> Drawings.dot(() -> diagram(request), "Lineage")),
                Route.heavy(LINEAGE + ".mmd", request -> Drawings.mermaid(() -> diagram(request))),
                Route.heavy(LINEAGE + "/drawing", request -> AdminResponse.json(drawings.of(diagram(request), ""))));
    }

    private StoreUsers store(AdminRequest request) {
        String store = request.argument("store");
        TopicDirectory directory = new TopicDirectory(clusters.applications(request));
        List<String> users = directory
                .all()
                .filter(each -> each.stores().contains(store))
                .map(ApplicationTopics::application)
                .toList();
        return new StoreUsers(store, users, directory.skipped());
    }

    private Lineage lineage(AdminRequest request) {
        AtomicLong bytes = new AtomicLong();
        TopicDirectory directory = new TopicDirectory(clusters.applications(request));
        List<Links> links = directory.links(each -> {
            if (bytes.addAndGet(HeapSize.of(each)) > maxBytes) {
                throw new HttpException(503, "The lineage needs more memory than it may use. Raise -Xmx.");
            }
            return true;
        });
        Set<String> missing = clusters.applications(request)
                .missingAmong(links.stream()
                        .flatMap(each -> Stream.concat(each.reads().stream(), each.writes().stream()))
                        .collect(Collectors.toSet()));
        return new Lineage(links.stream().map(Topics::of).toList(), List.copyOf(missing), directory.skipped());
    }

    /** Returns a diagram of all applications and the topics between them. */
    private Diagram diagram(AdminRequest request) {
        Diagram diagram = new Diagram();
        Lineage lineage = lineage(request);
        Set<String> missing = Set.copyOf(lineage.missingTopics);
        ToIntFunction<String> shapeOf =
                topic -> shape(diagram, Kind.TOPIC, topic, missing.contains(topic) ? "missing" : "");
        for (Topics topics : lineage.applications) {
            List<String> writes = Objects.requireNonNullElse(topics.writes, List.of());
            int application = shape(
                    diagram,
                    Kind.APPLICATION,
                    topics.group,
                    topics.writes == null || topics.writesPartial != null ? "partial" : "");
            topics.reads.stream()
                    .sorted()
                    .forEach(topic -> diagram.line(shapeOf.applyAsInt(topic), application, Mark.NONE));
            writes.forEach(topic -> diagram.line(application, shapeOf.applyAsInt(topic), Mark.NONE));
        }
        return diagram;
    }

    private static int shape(Diagram diagram, Kind kind, String name, String note) {
        return diagram.shape(new Diagram.Shape(kind, name, note, OptionalInt.empty(), Mark.NONE));
    }
}
