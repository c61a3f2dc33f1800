package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.http.AdminServer;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.PushListener;
import dev.topoxy.filters.description.TopologyDescriptionFilters;
import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.topology.TopologyVersion;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows the descriptions of a custom plugin, of which the proxy has seen no push. */
class PluginApiTest extends AbstractApiTest {

    private static final TopologyVersion TOPOLOGY = new TopologyVersion("g", 3, new Uuid(7, 7));

    private final ScriptedService plugin = new ScriptedService();

    @BeforeEach
    void servePlugin() throws IOException {
        server.ifPresent(AdminServer::close);
        serve(new TopologyDescriptionFilters(
                        plugin.serve(),
                        TopologyDescriptionSettings.memory(),
                        streams,
                        PushListener.NONE,
                        HeapShare.unlimited(),
                        System::nanoTime)
                .history());
        streams.learn(TOPOLOGY);
    }

    @Test
    void the_description_of_a_plugin_is_shown() throws Exception {
        plugin.stored.put(TOPOLOGY, Descriptions.withProcessor("enrich"));

        JsonNode group = json(groupPath("g"));

        assertThat(group.get("state").textValue()).isEqualTo("stored");
        assertThat(texts(group.at("/description/reads"))).containsExactly("topic-in");
        assertThat(get(groupPath("g") + "/topology.txt").body()).contains("Processor: enrich");
        assertThat(json(groupPath("g") + "/history").get("versions")).hasSize(1);
    }

    @Test
    void a_comparison_names_the_setting_that_keeps_earlier_versions() throws Exception {
        plugin.stored.put(TOPOLOGY, Descriptions.withProcessor("enrich"));

        assertThat(get(groupPath("g") + "/diff.txt").body()).contains("Nothing to compare", "kafka.copy");
        assertThat(get(groupPath("g") + "/diff.txt?from=1&to=3").body()).contains("no description", "kafka.copy");
    }

    @Test
    void a_list_finds_the_groups_that_the_plugin_has() throws Exception {
        plugin.stored.put(TOPOLOGY, Descriptions.withProcessor("enrich"));
        streams.learn(new TopologyVersion("other", 0, new Uuid(8, 8)));

        assertThat(json("/api/v1/clusters/main/groups?state=stored").findValuesAsText("group"))
                .containsExactly("g");
    }

    @Test
    void a_description_that_the_plugin_has_lost_is_no_longer_shown_as_stored() throws Exception {
        plugin.stored.put(TOPOLOGY, Descriptions.withProcessor("enrich"));
        assertThat(json(groupPath("g")).get("state").textValue()).isEqualTo("stored");

        plugin.stored.clear();

        assertThat(get(groupPath("g") + "/topology").statusCode()).isEqualTo(404);
        assertThat(json(groupPath("g")).get("state").textValue()).isEqualTo("not_requested");
    }

    @Test
    void the_plugin_is_not_called_without_a_request() throws Exception {
        plugin.stored.put(TOPOLOGY, Descriptions.withProcessor("enrich"));
        assertThat(get(groupPath("g") + "/history").statusCode()).isEqualTo(200);
        List<TopologyVersion> calls = new ArrayList<>();
        plugin.get = topology -> {
            calls.add(topology);
            return CompletableFuture.completedFuture(Optional.empty());
        };

        model.applications().sizes().update();

        assertThat(calls).isEmpty();
    }

    @Test
    void a_failure_of_the_plugin_is_reported_without_its_message() throws Exception {
        plugin.get = topology -> CompletableFuture.failedFuture(new IllegalStateException("password=secret"));

        HttpResponse<String> topology = get(groupPath("g") + "/topology");

        assertThat(topology.statusCode()).isEqualTo(503);
        assertThat(topology.body()).contains("plugin has failed").doesNotContain("secret");
        assertThat(json(groupPath("g")).get("reason").textValue()).contains("plugin has failed");
    }
}
