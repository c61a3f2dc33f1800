package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Described;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.streams.Topology;
import org.junit.jupiter.api.Test;

/** Tests the drawings of an application whose clients report a write to a topic that its description lacks. */
class ObservedOutputsApiTest extends AbstractApiTest {

    private static final String ORDERS = groupPath("orders");
    private static final List<String> DRAWINGS = List.of("/drawing", "/topology.svg", "/topology.dot", "/topology.mmd");

    @Test
    void each_drawing_gets_the_topic_and_another_tag_but_the_text_does_not() throws Exception {
        push("orders", new Uuid(1, 1), Described.small("payments", "p", "s", "described-out"));
        String text = get(ORDERS + "/topology.txt").body();
        String textTag = tag("/topology.txt");
        String drawingTag = tag("/drawing");
        assertThat(observed("/drawing")).isEmpty();

        model.diagnose();

        assertThat(observed("/drawing")).containsExactly(written());
        assertThat(tag("/drawing")).isNotEqualTo(drawingTag).isEqualTo(tag("/drawing"));
        for (String form : DRAWINGS) {
            assertThat(get(ORDERS + form).body()).as(form).contains(written(), "observed", "described-out");
        }
        assertThat(get(ORDERS + "/topology.txt").body()).isEqualTo(text);
        assertThat(tag("/topology.txt")).isEqualTo(textTag);
    }

    @Test
    void only_the_current_version_gets_the_topic_and_only_if_its_description_lacks_it() throws Exception {
        push("orders", new Uuid(1, 1), Described.small("payments", "p", "s", "first-out"));
        push("orders", new Uuid(1, 2), Described.small("payments", "p", "s", "described-out"));
        model.diagnose();
        String written = written();

        assertThat(observed("/drawing?version=1")).isEmpty();
        assertThat(observed("/drawing?version=2")).containsExactly(written);

        push("orders", new Uuid(1, 3), Described.small("payments", "p", "s", written));

        assertThat(observed("/drawing?version=2")).isEmpty();
        assertThat(observed("/drawing")).isEmpty();
    }

    @Test
    void a_sink_that_the_current_version_has_removed_is_not_drawn() throws Exception {
        push("orders", new Uuid(1, 1), Described.small("payments", "p", "s", "described-out"));
        model.diagnose();
        push("orders", new Uuid(1, 2), Described.small("payments", "p", "s", written()));

        push("orders", new Uuid(1, 3), Described.small("payments", "p", "s", "third-out"));

        assertThat(observed("/drawing")).isEmpty();
    }

    @Test
    void the_only_sink_that_chooses_its_topic_is_inferred_to_write_it() throws Exception {
        Topology routing = new Topology()
                .addSource("source", "payments")
                .addSink("router", (key, value, context) -> "invoices", "source");
        push("orders", new Uuid(1, 1), Described.pushed(routing.describe()));
        model.diagnose();

        JsonNode drawing = json(ORDERS + "/drawing");

        assertThat(drawing.get("frames")).hasSize(1);
        assertThat(drawing.get("edges"))
                .filteredOn(edge -> edge.path("inferred").asBoolean())
                .extracting(edge ->
                        edge.get("fromStep").asText() + " " + edge.get("topic").asText())
                .containsExactly("router invoices");
    }

    private String written() throws Exception {
        return texts(json("/api/v1/clusters/main/lineage").at("/applications/0/writes")).stream()
                .filter(topic -> !topic.equals("described-out"))
                .findFirst()
                .orElseThrow();
    }

    private List<String> observed(String path) throws Exception {
        JsonNode shapes = json(ORDERS + path).get("shapes");
        return shapes.valueStream()
                .filter(shape -> shape.path("observed").asBoolean())
                .map(shape -> shape.get("name").asText())
                .toList();
    }

    private String tag(String form) throws Exception {
        return get(ORDERS + form).headers().firstValue("ETag").orElseThrow();
    }
}
