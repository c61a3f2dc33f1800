package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.drawing.SvgImage;
import dev.topoxy.app.testkit.Described;
import java.net.http.HttpResponse;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Tests the routes that return SVG images. */
class SvgApiTest extends AbstractApiTest {

    private static final String CLUSTER = "/api/v1/clusters/main";

    private SvgImage image(String path) throws Exception {
        HttpResponse<String> response = get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("image/svg+xml");
        return new SvgImage(response.body());
    }

    private static List<String> marked(SvgImage image, String change) throws Exception {
        return image.texts("//g[contains(@class, '" + change + "')]/title");
    }

    @Test
    void an_image_has_the_layout_and_labels_of_the_page() throws Exception {
        pushOrders();
        JsonNode drawing = json(groupPath("orders") + "/drawing");

        SvgImage image = image(groupPath("orders") + "/topology.svg");

        assertThat(image.texts("/svg/@viewBox"))
                .containsExactly("0 0 " + drawing.get("width") + " " + drawing.get("height"));
        assertThat(image.texts("//text")).containsAll(drawing.findValuesAsText("label"));
        assertThat(image.texts("//path[contains(@class, 'wire') or @class='store-link']"))
                .hasSameSizeAs(drawing.get("edges"));
    }

    @Test
    void an_image_may_style_itself_and_do_nothing_else() throws Exception {
        pushOrders();

        HttpResponse<String> response = get(groupPath("orders") + "/topology.svg");

        assertThat(response.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("default-src 'none'", "style-src 'unsafe-inline'", "sandbox")
                .doesNotContain("script");
        assertThat(response.body()).doesNotContain("href", "url(", "@import");
    }

    @Test
    void any_version_is_drawn_and_compared() throws Exception {
        push("g", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        push("g", new Uuid(1, 2), Described.small("in", "p", "renamed", "out"));
        push("g", new Uuid(1, 3), Described.small("other", "p", "renamed", "out"));

        assertThat(image(groupPath("g") + "/topology.svg?version=" + new Uuid(1, 1))
                        .texts("//text"))
                .contains("kept")
                .doesNotContain("renamed");
        SvgImage newest = image(groupPath("g") + "/diff.svg");
        assertThat(marked(newest, "added")).containsExactly("other");
        assertThat(marked(newest, "removed")).containsExactly("in");
        SvgImage older = image(groupPath("g") + "/diff.svg?from=" + new Uuid(1, 1) + "&to=" + new Uuid(1, 2));
        assertThat(marked(older, "added")).containsExactly("renamed");
        assertThat(marked(older, "changed")).containsExactly("p");
    }

    @Test
    void two_groups_are_compared() throws Exception {
        push("blue", new Uuid(1, 1), Described.small("in", "p", "kept", "out"));
        push("green", new Uuid(1, 2), Described.small("in", "p", "renamed", "out"));

        SvgImage image = image(CLUSTER + "/diff.svg?fromGroup=blue&toGroup=green");

        assertThat(marked(image, "removed")).containsExactly("kept");
        assertThat(marked(image, "added")).containsExactly("renamed");
    }

    @Test
    void what_is_unknown_of_older_clients_is_marked() throws Exception {
        joinWithoutDescription("old", "between");
        push("new", new Uuid(1, 1), Described.small("in", "p", "kept", "between"));

        assertThat(image(groupPath("old") + "/partial-topology.svg").texts("//text"))
                .contains("between", "steps not reported");
        assertThat(image(CLUSTER + "/lineage.svg").texts("//g[@class='application']/text"))
                .containsExactly("new", "old", "partial");
    }

    @Test
    void the_lineage_of_no_applications_says_that_it_is_empty() throws Exception {
        SvgImage image = image(CLUSTER + "/lineage.svg");

        assertThat(image.texts("//text")).containsExactly("nothing to show");
        assertThat(image.texts("/svg[@width > 0 and @height > 0]/title")).containsExactly("Lineage");
    }

    @Test
    void hostile_names_stay_text_in_every_image() throws Exception {
        push(HOSTILE, new Uuid(1, 1), Described.small(HOSTILE, HOSTILE, HOSTILE, "out"));
        joinWithoutDescription(HOSTILE + "old", HOSTILE);

        for (String path : List.of(
                groupPath(HOSTILE) + "/topology.svg",
                groupPath(HOSTILE) + "/diff.svg",
                groupPath(HOSTILE + "old") + "/partial-topology.svg",
                CLUSTER + "/lineage.svg")) {
            assertThat(image(path).texts("//title")).as(path).contains(HOSTILE.replace('\u202e', '\ufffd'));
        }
    }

    @Test
    void errors_are_problems_and_not_images() throws Exception {
        pushOrders();
        joinWithoutDescription("old", "in");

        for (String path : List.of(
                groupPath("unknown") + "/topology.svg",
                groupPath("old") + "/topology.svg",
                groupPath("orders") + "/topology.svg?version=9",
                groupPath("orders") + "/diff.svg?from=9",
                groupPath("orders") + "/partial-topology.svg",
                CLUSTER + "/diff.svg?fromGroup=orders&toGroup=unknown",
                "/api/v1/clusters/other/lineage.svg")) {
            HttpResponse<String> response = get(path);
            assertThat(response.statusCode()).as(path).isEqualTo(404);
            assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
        }
        assertThat(get(CLUSTER + "/diff.svg?fromGroup=orders").statusCode()).isEqualTo(400);
        assertThat(get(CLUSTER + "/diff.svg?fromGroup=orders&toGroup=").statusCode())
                .isEqualTo(400);
    }
}
