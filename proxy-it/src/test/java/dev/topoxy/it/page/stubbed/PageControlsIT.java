package dev.topoxy.it.page.stubbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.Latency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The search, the outline, menus and messages of the page, and its layout on a phone. */
class PageControlsIT extends StubbedPage {

    private static final String SCALE = "document.querySelector('.canvas > g').getCTM().a";

    private static void picture(String name) throws IOException {
        browser.screenshot(Path.of("target", "page", name + ".png"));
    }

    private static void awaitAddress(String end) {
        browser.await("decodeURIComponent(location.hash).endsWith(`" + end + "`)");
    }

    private static void awaitGone(String selector) {
        browser.await("!document.querySelector(`" + selector + "`)");
    }

    /** Deploys a topology whose second subtopology feeds the first. */
    private void deployAgainstTheFlow() throws Exception {
        var last = new Subtopology(
                "0",
                List.of(
                        new Source("late-source", Set.of("cleaned"), Set.of("print-each-record")),
                        new Processor("print-each-record", Set.of(), Set.of())));
        var first = new Subtopology(
                "1",
                List.of(
                        new Sink("sink-cleaned", Optional.of("cleaned"), Set.of()),
                        new Source("source-payments", Set.of("payments"), Set.of("sink-cleaned")),
                        new Source("source-refunds", Set.of("refunds"), Set.of("sink-cleaned"))));
        push("shop", new Uuid(1, 3), new StreamsGroupTopologyDescription(List.of(last, first), List.of()));
        model.diagnose();
    }

    private void deployReaders(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            push("reader-" + i, new Uuid(2, i), Described.small("invoices", "step", "store", "report-" + i));
        }
        model.diagnose();
    }

    @Test
    void the_rate_of_a_topic_is_not_shown_on_each_of_the_sinks_that_write_it() throws Exception {
        var twoSinks = new Subtopology(
                "0",
                List.of(
                        new Source("source", Set.of("payments"), Set.of("left", "right")),
                        new Sink("left", Optional.of("invoices"), Set.of()),
                        new Sink("right", Optional.of("invoices"), Set.of())));
        push("shop", new Uuid(1, 3), new StreamsGroupTopologyDescription(List.of(twoSinks), List.of()));
        model.diagnose();

        open(SHOP + "/topology", ".drawing .rate");

        assertThat(textsOf(".drawing .rate")).singleElement().asString().doesNotContain("300");
    }

    @Test
    void the_exact_name_of_a_store_opens_the_store() {
        open("main", ".application-table");
        browser.type(".search input", "sums");
        awaitText(".search-results", "shop-sums-changelog");

        browser.press("Enter");

        awaitAddress("node=s:sums");
    }

    @Test
    void escape_in_the_search_returns_the_focus_to_where_it_was() {
        open("main", ".application-table");
        browser.evaluate("document.querySelector('.application-table a').focus()");

        browser.press("/");
        await(".search input:focus");
        browser.press("Escape");

        await(".application-table a:focus");
    }

    @Test
    void the_details_of_a_store_link_its_changelog() {
        open(SHOP + "/topology?node=s:sums", ".details");
        awaitText(".details .facts a", "shop-sums-changelog");

        browser.click(".details .facts a");

        awaitAddress("lineage?node=t:shop-sums-changelog");
    }

    @Test
    void on_a_phone_the_answer_to_a_check_comes_into_view() throws IOException {
        browser.emulateScreen(390, 700, false);
        open("main/lineage?node=t:invoices", ".topic-change");

        for (String change : List.of("deletion", "increase")) {
            browser.click("[aria-label=\"Check the " + change + "\"]");
            await(change.equals("deletion") ? ".topic-result" : ".growth-answer");
            Awaitility.await(change).until(() -> isUncovered(".topic-result"));
            picture(change + "-phone");
        }
    }

    @Test
    void a_tab_that_was_first_opened_while_the_proxy_was_down_appears_when_it_is_back() {
        open(SHOP, ".figures");
        browser.block("*/views/members.js");
        browser.evaluate("proxy.holds = () => true; location.hash = '#/" + SHOP + "/members'");
        awaitText(".message", "incomplete");

        browser.block();
        browser.evaluate("proxy.holds = () => false; proxy.pass(2); 0");

        Awaitility.await().ignoreExceptions().until(() -> text("main").contains("rebalances"));
    }

    @Test
    void an_arrow_key_counts_before_the_results_have_arrived() throws Exception {
        deployReaders(2);
        open("main", ".application-table");
        browser.evaluate("proxy.holds = path => path.includes('/search'); 0");
        browser.type(".search input", "reader");
        browser.press("ArrowDown");
        browser.press("Enter");

        browser.evaluate("proxy.holds = () => false; 0");
        pass(2);

        awaitAddress("/applications/reader-1");
    }

    @Test
    void the_note_about_cut_results_is_in_view() throws Exception {
        deployReaders(11);
        open("main", ".application-table");
        browser.type(".search input", "re");
        awaitText(".search-results", "Only the first 10");

        assertThat(isUncovered(".search-results > :last-child")).isTrue();
        picture("search");
    }

    private static boolean isUncovered(String selector) {
        return browser.evaluate("""
            (element => {
              const {x, y, width, height} = element.getBoundingClientRect();
              return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
            })(document.querySelector(`%s`))
            """.formatted(selector)).booleanValue();
    }

    @Test
    void the_outline_follows_the_flow_and_opens_the_details_of_topics_and_steps() throws Exception {
        deployAgainstTheFlow();
        browser.emulateScreen(390, 800, false);
        open(SHOP + "/topology", ".outline");

        assertThat(textsOf(".subtopology h2 bdi")).containsExactly("Subtopology 1", "Subtopology 0");
        assertThat(textsOf(".subtopology ul li"))
                .anyMatch(row -> row.startsWith("refunds") && row.contains("read by source-refunds"))
                .anyMatch(row -> row.startsWith("cleaned") && row.contains("written by sink-cleaned"));
        browser.click(".steps-list summary");
        assertThat(textsOf(".steps-list[open] li")).hasSize(3).last().isEqualTo("sink-cleaned");
        picture("outline-phone");

        browser.click(".steps-list li:last-child button");
        awaitAddress("node=sink-cleaned");
        browser.press("Escape");
        awaitGone(".details");
        browser.click(".subtopology:last-child ul .step-icon");
        awaitAddress("node=t:cleaned");
    }

    @Test
    void on_a_phone_a_drawing_opens_legible_and_details_leave_their_node_in_view() throws Exception {
        deployReaders(6);
        browser.emulateScreen(390, 800, false);
        open("main/lineage", ".drawing .application");
        assertThat(browser.evaluate(SCALE).doubleValue()).isGreaterThan(0.8);
        picture("lineage-phone");

        for (String place : List.of("main/lineage?node=t:report-5", SHOP + "/topology?view=drawing&node=t:invoices")) {
            browser.evaluate("location.hash = `#/" + place + "`");
            awaitText(".details h2", place.substring(place.indexOf("t:") + 2));
            await(".node.selected");
            Awaitility.await(place).until(() -> isUncovered(".node.selected"));
            picture(place.contains("lineage") ? "lineage-details-phone" : "topology-details-phone");
        }
    }

    @Test
    void the_minimap_only_covers_a_drawing_that_is_not_all_in_view() {
        String isShown = "document.querySelector('.minimap').checkVisibility()";
        open(SHOP + "/topology", ".drawing");
        assertThat(browser.evaluate(isShown).booleanValue()).isFalse();

        for (int i = 0; i < 4; i++) {
            browser.click(".tools button");
        }

        browser.await(isShown);
    }

    @Test
    void a_latency_does_not_shorten_the_name_of_its_step() throws Exception {
        metrics.latencies.add(new Latency("source-payments", "1_0", 888, 888));
        metrics.latencies.add(new Latency("print-each-record", "0_0", 6_480_000, 6_480_000));
        deployAgainstTheFlow();

        open(SHOP + "/topology", ".step .latency");

        assertThat(textsOf(".step:has(.latency) text"))
                .containsExactlyInAnyOrder("source-payments", "888\u00a0ms", "print-each-record", "108\u00a0min");
        picture("latencies");
    }

    @Test
    void the_note_of_a_store_that_continues_after_a_rollback_is_whole_and_inside_its_shape() throws IOException {
        open("main", ".application-table");
        browser.evaluate("""
            proxy.edit = (path, data) => data.consequenceDetails?.forEach(each =>
              Object.assign(each, {returningStores: ['sums'], storesLosingState: []}));
            location.hash = '#/%s/versions';
            """.formatted(SHOP));
        awaitText(".store.added .note", "contents");

        assertThat(browser.evaluate("""
            (([shape, note]) => Math.min(note.x - shape.x, shape.x + shape.width - note.x - note.width))(
              ['.shape', '.note'].map(part => document.querySelector('.store.added ' + part).getBBox()))
            """).doubleValue()).as("margin").isGreaterThan(6);
        picture("rollback-note");
    }

    @Test
    void a_click_outside_closes_the_export_menu_and_escape_closes_one_thing_at_a_time() {
        open(SHOP + "/topology?node=t:payments", ".drawing");
        browser.click(".menu button");
        await(".menu-items");
        browser.click(".details h2");
        awaitGone(".menu-items");

        browser.click(".menu button");
        await(".menu-items");
        browser.press("Escape");
        awaitGone(".menu-items");
        assertThat(browser.evaluate("location.hash").textValue()).contains("node=");

        browser.press("Escape");
        awaitGone(".details");
    }

    @Test
    void a_refused_partition_count_is_explained_and_not_sent_again() {
        open("main/lineage?node=t:invoices", ".topic-change");
        browser.evaluate("""
            proxy.edit = path => path.includes('ifPartitions') ? {httpStatus: 400, detail: 'It has 8.'} : null; 0
            """);
        browser.type(".topic-change input", "99999999999");
        browser.press("Enter");
        browser.type(".topic-change input", "8");
        browser.press("Enter");
        awaitText(".details", "It has 8.");

        pass(12);

        assertThat(texts(browser.evaluate("proxy.requests")))
                .filteredOn(path -> path.contains("ifPartitions"))
                .singleElement()
                .matches(path -> path.endsWith("=8"));
    }

    @Test
    void the_login_tells_a_revoked_token_from_a_wrong_one() {
        String refuse =
                "proxy.edit = path => path.endsWith('/applications') ? null : {httpStatus: 401, detail: 'No.'}; 0";
        open("", ".application-table");
        browser.evaluate(refuse);
        pass(12);
        signIn("mistyped");
        awaitText(".login", "not correct");

        browser.evaluate("proxy.edit = () => null; 0");
        signIn("valid");
        await(".live-now");
        browser.evaluate(refuse);
        pass(12);

        awaitText(".login", "no longer valid");
        browser.evaluate("sessionStorage.clear()");
    }

    private void signIn(String token) {
        await("#token");
        browser.type("#token", token);
        browser.press("Enter");
    }
}
