package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Described;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests how applications, topics and stores are found by their names. */
class SearchApiTest extends AbstractApiTest {

    @Test
    void the_users_of_a_topic_or_store_are_listed() throws Exception {
        push("one", new Uuid(1, 1), Described.small("in", "p", "kept", "between"));
        push("two", new Uuid(1, 2), Described.small("between", "p", "kept", "out"));
        JsonNode topic = json("/api/v1/clusters/main/topics/between");
        assertThat(texts(topic.get("writers"))).containsExactly("one");
        assertThat(texts(topic.get("readers"))).containsExactly("two");
        assertThat(texts(json("/api/v1/clusters/main/stores/kept").get("users")))
                .containsExactly("one", "two");
        assertThat(json("/api/v1/clusters/main/lineage").get("applications")).hasSize(2);
        assertThat(json("/api/v1/clusters/main/lineage/drawing").get("shapes").findValuesAsText("name"))
                .contains("between", "one", "two");
    }

    @Test
    void a_search_finds_applications_topics_and_stores_by_a_part_of_their_names() throws Exception {
        push("payments", new Uuid(1, 1), Described.small("orders", "p", "s", "paid-orders"));
        push("reorder", new Uuid(1, 2), Described.small("paid-orders", "p", "ordered", "out"));
        assertThat(json("/api/v1/clusters/main/search?query=ORDER")
                        .get("results")
                        .toString())
                .isEqualTo("[{\"kind\":\"application\",\"name\":\"reorder\",\"applications\":[\"reorder\"]},"
                        + "{\"kind\":\"topic\",\"name\":\"orders\",\"applications\":[\"payments\"]},"
                        + "{\"kind\":\"topic\",\"name\":\"paid-orders\",\"applications\":[\"payments\",\"reorder\"]},"
                        + "{\"kind\":\"topic\",\"name\":\"reorder-ordered-changelog\",\"applications\":[\"reorder\"]},"
                        + "{\"kind\":\"store\",\"name\":\"ordered\",\"applications\":[\"reorder\"]}]");
        assertThat(get("/api/v1/clusters/main/search").statusCode()).isEqualTo(400);
    }
}
