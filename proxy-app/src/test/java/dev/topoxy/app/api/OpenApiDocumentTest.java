package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.coordinator.version.Publication;
import dev.topoxy.filters.coordinator.version.Withdrawal;
import dev.topoxy.filters.topology.TopologyVersion;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.junit.jupiter.api.Test;

/** Checks that the OpenAPI document matches the API. */
class OpenApiDocumentTest extends AbstractApiTest {

    @Test
    void every_response_conforms_to_the_openapi_document() throws Exception {
        pushOrders();
        push("orders", new Uuid(1, 2), Described.small("in", "p", "kept", "out"));
        reject("orders", Described.small("in", "p", "renamed", "out"), "A store is renamed.");
        streams.learn(new TopologyVersion("old", 0, new Uuid(7, 7)));
        streams.learnPartialTopology(
                "old", new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of()));
        streams.learn(new TopologyVersion("refused", 0, new Uuid(7, 8)));
        streams.pushed("refused", Optional.of("too large"));
        model.diagnose();
        OpenApi api = new OpenApi(json("/api/v1/openapi.json"));
        for (String path : api.paths()) {
            if (path.equals("/readyz") || path.equals("/startupz") || path.endsWith("/events")) {
                continue;
            }
            String real = path.replace("{cluster}", "main")
                    .replace("{group}", path.contains("partial") ? "old" : "orders")
                    .replace("{application}", "orders")
                    .replace("{topic}", "p-orders")
                    .replace("{store}", "totals")
                    .replace("{logger}", "ROOT")
                    .concat(path.contains("{cluster}/diff") ? "?fromGroup=orders&toGroup=orders" : "")
                    .concat(path.endsWith("/search") ? "?query=o" : "");
            HttpResponse<String> response = get(real);
            assertThat(response.statusCode()).as(real).isEqualTo(200);
            String type = api.type(path);
            assertThat(response.headers().firstValue("Content-Type").orElseThrow())
                    .startsWith(type);
            if (type.equals("application/json")) {
                api.check(MAPPER.readTree(response.body()), api.schema(path, type), path);
            }
        }
    }

    @Test
    void every_path_of_the_api_is_documented() throws Exception {
        Set<String> routes = Admin.apiRoutes(new ClusterLookup(List.of()), new Drawings(heap.admin()), heap).stream()
                .map(route -> "/" + String.join("/", route.pattern()))
                .collect(Collectors.toSet());
        assertThat(new OpenApi(json("/api/v1/openapi.json")).paths()).containsAll(routes);
    }

    @Test
    void the_schemas_have_exactly_the_components_of_the_records() throws Exception {
        OpenApi api = new OpenApi(json("/api/v1/openapi.json"));

        api.checkType(ClusterList.class, "Clusters");
        api.checkType(GroupList.class, "Groups");
        api.checkType(GroupHistory.class, "History");
        api.checkType(GroupTopology.class, "Topology");
        api.checkType(GroupApi.PartialDrawing.class, "Drawing");
        api.checkType(TopologyExport.class, "TopologyExport");
        api.checkType(VersionList.class, "VersionList");
        api.checkType(ProtocolSwitch.class, "ProtocolSwitch");
        api.checkType(Diff.class, "Diff");
        api.checkType(Publication.class, "Publication");
        api.checkType(Withdrawal.class, "Withdrawal");
        api.checkType(TopicUsers.class, "Topic");
        api.checkType(LineageApi.StoreUsers.class, "Store");
        api.checkType(LineageApi.Lineage.class, "Lineage");
        api.checkType(SearchApi.SearchResults.class, "SearchResults");
        api.checkType(LogApi.Loggers.class, "Loggers");
        api.checkType(CallerApi.Identity.class, "Caller");
        api.checkType(ApplicationList.class, "Applications");
        api.checkType(ApplicationDetails.class, "ApplicationDetails");
        api.checkType(ApplicationApi.History.class, "ApplicationHistory");
        api.checkType(TimelineReport.class, "Timeline");
    }
}
