package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import dev.topoxy.app.api.ApplicationSummary.Finding;
import dev.topoxy.app.cli.Command;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.monitor.judge.diagnosis.Caution;
import dev.topoxy.monitor.judge.diagnosis.Problem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows the real output of each rule that has a caution on the page, and in the terminal. */
@Tag("long")
class CautionsTest extends AbstractApiTest {

    private static final String APPLICATIONS = "/api/v1/clusters/main/applications";

    /** Renders a component instead of the page, and returns the cautions that nothing hides or cuts off vertically. */
    private static final String VISIBLE_CAUTIONS = """
        (async () => {
          const [{h, render}, module] = await Promise.all([import('./lib/preact.js'), import('./%s')]);
          const place = document.createElement('div');
          document.body.replaceChildren(place);
          render(h(module.%s, %s), place);
          const isCut = (box, parent) => parent !== null && (isCut(box, parent.parentElement)
            || (getComputedStyle(parent).overflowY === 'hidden' && box.bottom > parent.getBoundingClientRect().bottom + 1));
          return [...place.querySelectorAll('.caution')]
            .filter(each => each.checkVisibility() && !isCut(each.getBoundingClientRect(), each.parentElement))
            .map(each => each.innerText);
        })()
        """;

    private final ArrayNode problems = MAPPER.createArrayNode();
    private final ArrayNode risks = MAPPER.createArrayNode();

    @BeforeEach
    void diagnose() throws Exception {
        pushOrders();
        model.diagnose();
        for (Problem problem : CautionedFindings.problems()) {
            problems.add(asJson(
                    Finding.all(List.of(problem), any -> Optional.empty()).get(0)));
        }
        for (var risk : CautionedFindings.risks()) {
            risks.add(asJson(RiskEntry.of(risk)));
        }
    }

    private static JsonNode asJson(Record response) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        JsonRecords.write(response, out);
        return MAPPER.readTree(out.toByteArray());
    }

    private static List<String> cautions(JsonNode findings) {
        return findings.findValuesAsText("caution");
    }

    /** Returns an application with all findings. The problems after the first are effects or causes. */
    private ObjectNode application(boolean effects) throws Exception {
        ArrayNode marked = problems.deepCopy();
        for (int i = 1; i < marked.size(); i++) {
            ((ObjectNode) marked.get(i)).put("effect", effects);
        }
        ObjectNode application = (ObjectNode) json(APPLICATIONS + "/orders");
        application.put("status", "critical").set("problems", marked);
        return application.set("risks", risks);
    }

    @Test
    void the_findings_have_every_caution_and_their_texts_still_contain_it() {
        List<JsonNode> all = new ArrayList<>();
        problems.forEach(all::add);
        risks.forEach(all::add);

        for (Caution caution : Caution.values()) {
            String[] words = caution.template().split("%s");
            assertThat(all).as("a finding with %s", caution).anySatisfy(finding -> {
                assertThat(finding.path("caution").asText()).containsSubsequence(words);
                assertThat(finding.path("text").asText()).containsSubsequence(words);
            });
        }
        assertThat(all).allMatch(finding -> finding.has("caution"));
    }

    @Test
    void only_an_application_without_stores_is_told_to_go_back_to_skipped_records() {
        assertThat(cautionsOf(Problem.Kind.RECORDS_LOST))
                .satisfiesExactly(
                        withStores -> assertThat(withStores).doesNotContain("#move-offsets"),
                        stateless -> assertThat(stateless).contains("#move-offsets"));
    }

    @Test
    void a_partition_mismatch_does_not_lead_to_a_rebuild() {
        assertThat(cautionsOf(Problem.Kind.PARTITION_MISMATCH))
                .isNotEmpty()
                .noneMatch(caution -> caution.contains("#rebuild-the-state"));
    }

    @Test
    void only_a_store_whose_name_was_reused_needs_a_rebuild_after_a_rollback() {
        assertThat(cautionsOf(Problem.Kind.STATE_LOST))
                .satisfiesExactly(
                        abandoned -> assertThat(abandoned).doesNotContain("#rebuild-the-state"),
                        reused -> assertThat(reused).contains("#rebuild-the-state"));
    }

    private static List<String> cautionsOf(Problem.Kind kind) {
        return CautionedFindings.problems().stream()
                .filter(problem -> problem.kind() == kind)
                .map(Problem::caution)
                .toList();
    }

    @Test
    void the_page_shows_each_caution_without_a_click(@TempDir Path directory) throws Exception {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        try (Browser browser = started.get()) {
            browser.open("http://" + listen + "/");
            browser.await("document.querySelector('.overview')");
            for (int width : List.of(390, 1440)) {
                browser.emulateScreen(width, 900, false);
                for (boolean effects : List.of(true, false)) {
                    ObjectNode application = application(effects);
                    ObjectNode list = (ObjectNode) json(APPLICATIONS);
                    list.putArray("applications").add(application);
                    String properties = "{cluster: 'main', params: {}, route: {params: {}}, app: %s, live: {data: %s}}"
                            .formatted(application, list);

                    assertVisible(browser, "views/overview.js", "Overview", properties, problems);
                    assertVisible(browser, "views/topology.js", "Topology", properties, problems);
                    assertVisible(browser, "components/risks.js", "Risks", properties, risks);
                    assertVisible(browser, "components/diagnosis.js", "Diagnosis", properties, problems);
                }
            }

            String leading = "document.querySelector('.leading').innerText";
            assertThat(browser.evaluate(leading).asText())
                    .containsSubsequence("lost the offsets", "Check the replication", "Keep the local state")
                    .doesNotContain("lacks their keys");
            browser.evaluate("document.querySelector('.leading summary').click()");
            assertThat(browser.evaluate(leading).asText())
                    .containsOnlyOnce("lost the offsets")
                    .contains("lacks their keys");
        }
    }

    private static void assertVisible(
            Browser browser, String module, String component, String properties, JsonNode findings) throws IOException {
        List<String> visible = texts(browser.evaluate(VISIBLE_CAUTIONS.formatted(module, component, properties)));
        browser.screenshot(Path.of("target", "page", "cautions-" + component + ".png"));
        assertThat(visible)
                .as(component)
                .isEqualTo(cautions(findings).stream()
                        .map(each -> "Caution: " + each.replace("`", ""))
                        .toList());
    }

    @Test
    void explain_prints_each_caution_even_that_of_an_effect() throws Exception {
        Map<String, JsonNode> responses = Map.of(
                APPLICATIONS + "/orders", application(true),
                APPLICATIONS + "/orders/timeline", json(APPLICATIONS + "/orders/timeline"));
        HttpServer api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        responses.forEach((path, response) -> api.createContext(path, exchange -> {
            exchange.sendResponseHeaders(200, 0);
            MAPPER.writeValue(exchange.getResponseBody(), response);
        }));
        api.start();
        try {
            String admin = "http://127.0.0.1:" + api.getAddress().getPort();
            String printed = Command.named("explain")
                    .orElseThrow()
                    .run(List.of("orders", "--cluster", "main", "--admin", admin), Map.of());

            assertThat(printed.replaceAll("\\s+", " "))
                    .contains(cautions(problems))
                    .contains("only copy of the old state");
        } finally {
            api.stop(0);
        }
    }
}
