package dev.topoxy.it.page.stubbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Everything on the page follows the facts, or is marked as stale. */
class FreshPageIT extends StubbedPage {

    private static final Path PAGE = Path.of("../proxy-app/src/main/resources/dev/topoxy/page");
    private static final String STATUS = ".live .text";
    private static final String CHECK_DELETION = ".topic-change button[type=button]";

    /** Finds the paths of the documents that arrive as events. */
    private static final Pattern STREAMED = Pattern.compile("applications(/shop)?$");

    /** Finds a function at the top level of a module, and its name. */
    private static final Pattern FUNCTION = Pattern.compile("(?ms)(?<=^|^export )function (\\w+)\\(.*?^}");

    /** Finds the code of a view or a panel, and of any other component that loads data. */
    private static final Pattern SHOWS_DATA =
            Pattern.compile("use(Json|Text|Events|Timeline|Results)\\(|<(aside|main|\\$\\{(Main|Panel)})");

    /** Each view and panel, with the element that shows one of the changes of {@link #changeFacts}. */
    enum View {
        OVERVIEW("main", ".application-table", "newcomer"),
        UNMONITORED("main", ".application-table", "newcomer"),
        SEARCH("main", ".search-results ul", "newcomer"),
        SUMMARY(SHOP, ".chart-caption", "42 k at"),
        TIMELINE(SHOP + "/timeline", ".chart-caption", "42 k at"),
        TOPOLOGY(SHOP + "/topology", ".drawing", "third"),
        TOPOLOGY_AS_TEXT(SHOP + "/topology", ".topology pre", "third"),
        OUTLINE(SHOP + "/topology?view=outline", ".outline", "third"),
        TOPIC_DETAILS(SHOP + "/topology?node=t:payments", ".details:has(.chart canvas)", "42 k"),
        STORE_DETAILS(SHOP + "/topology?node=s:sums", ".details", "third"),
        STEP_DETAILS(SHOP + "/topology?node=source", ".details", "third"),
        TASK_DETAILS(SHOP + "/topology?node=task:0_0", ".details", "17 k"),
        MEMBERS(SHOP + "/members", ".timeline:has(.sparkline)", "42 k"),
        VERSIONS(SHOP + "/versions", ".versions:has(.drawing)", "third"),
        LINEAGE("main/lineage", ".drawing", "newcomer"),
        LINEAGE_APPLICATION("main/lineage?node=a:shop", ".details", "42 k"),
        TOPIC_USERS("main/lineage?node=t:invoices", ".topic-uses", "newcomer"),
        TOPIC_CHECK("main/lineage?node=t:invoices", ".details:has(.topic-result)", "newcomer: ");

        private final String place;
        private final String element;
        private final String changedText;

        View(String place, String element, String changedText) {
            this.place = place;
            this.element = element;
            this.changedText = changedText;
        }
    }

    private void open(View view) {
        open(view.place, "main");
        switch (view) {
            case SEARCH -> browser.type(".search input", "o");
            case UNMONITORED -> browser.evaluate("proxy.edit = (path, data) => ({...data, monitoringOff: true}); 0");
            case TOPOLOGY_AS_TEXT -> {
                browser.evaluate("""
                    proxy.edit = path => path.endsWith('/drawing') ? {httpStatus: 503, detail: 'Too large.'} : null; 0
                    """);
                pass(10);
            }
            case MEMBERS -> browser.evaluate("""
                proxy.edit = (path, data) => data.members && {...data, members: [
                  {member: 'm1', instance: 'shop-0', state: 'running', active: [], standby: [], warmup: []}]}; 0
                """);
            case TOPIC_CHECK -> {
                await(CHECK_DELETION);
                browser.click(CHECK_DELETION);
            }
            default -> {}
        }
        pass(2);
        await(view.element);
    }

    private void changeFacts() throws Exception {
        metrics.lag(minutesAgo -> 42_000);
        metrics.drop("0_0", 0, 17_000);
        push("newcomer", new Uuid(2, 1), Described.small("invoices", "count", "counts", "reports"));
        push("shop", new Uuid(1, 3), Described.small("payments", "third", "sums", "invoices"));
        model.diagnose();
    }

    @ParameterizedTest
    @EnumSource
    void a_view_follows_the_facts_and_is_stale_while_any_of_its_responses_is_held(View view) throws Exception {
        open(view);
        assertThat(text(view.element)).doesNotContain(view.changedText);
        changeFacts();
        pass(12);
        awaitText(view.element, view.changedText);

        // Only what the view still shows is requested again.
        browser.evaluate("proxy.requests = proxy.requests.filter(path => RegExp('" + STREAMED + "').test(path))");
        pass(12);
        List<String> paths = texts(browser.evaluate("[...new Set(proxy.requests)]"));
        assertThat(paths).contains("api/v1/clusters", "api/v1/caller");
        for (String path : view == View.OVERVIEW
                ? paths
                : paths.stream().filter(each -> each.contains("/main/")).toList()) {
            assertThat(text(STATUS)).as("before %s is held", path).isEqualTo("Live");
            browser.evaluate("proxy.holds = path => path === `" + path + "`; 0");
            pass(24);
            assertThat(text(STATUS)).as("while %s is held", path).isEqualTo("Stale");
            assertThat(text(".stale-banner"))
                    .as("while %s is held", path)
                    .contains(STREAMED.matcher(path).find() ? "does not respond" : "this answer is late");

            browser.evaluate("proxy.holds = () => false; 0");
            pass(2);
            await(".live-now");
            // After a slow response, the page waits longer.
            pass(30);
        }
    }

    @Test
    void no_view_or_panel_is_left_out() throws IOException {
        List<String> rendered = new ArrayList<>();
        for (View view : View.values()) {
            closePage();
            open(view);
            browser.evaluate("""
                window.rendered = new Set();
                preact.options.vnode = ({type}) => rendered.add(String(type)); 0
                """);
            pass(12);
            rendered.addAll(texts(browser.evaluate("[...rendered]")));
        }

        List<String> leftOut = new ArrayList<>();
        modules()
                .forEach((module, code) -> FUNCTION.matcher(code)
                        .results()
                        .filter(function -> SHOWS_DATA.matcher(function.group()).find())
                        .filter(function -> !rendered.contains(function.group()))
                        .forEach(function -> leftOut.add(module + " " + function.group(1))));

        assertThat(leftOut)
                .as("the functions that no constant of View renders")
                .containsExactlyInAnyOrder(
                        // Hooks, whose callers SHOWS_DATA finds.
                        "lib/live.js useEvents",
                        "lib/live.js useJson",
                        "lib/live.js useText",
                        "components/events.js useTimeline",
                        "components/search.js useResults",
                        // These show no data.
                        "components/lazy.js lazy",
                        "views/login.js Login",
                        "views/manual.js Manual");
    }

    @Test
    void all_data_is_loaded_in_the_shared_way() throws IOException {
        Pattern request = Pattern.compile("\\b(fetch|getText|pollText|serverSentEvents|EventSource)\\(");

        assertThat(modules().entrySet())
                .filteredOn(module -> request.matcher(module.getValue()).find())
                .extracting(Map.Entry::getKey)
                .as("the shared way, and those that preload a drawing, copy a text and show the manual")
                .containsExactlyInAnyOrder(
                        "lib/api.js", "lib/live.js", "app.js", "views/versions.js", "views/manual.js");
    }

    /** Returns the code of each script of the page, by its path. */
    private static Map<String, String> modules() throws IOException {
        Map<String, String> modules = new TreeMap<>();
        try (Stream<Path> files = Files.walk(PAGE)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".js")).toList()) {
                modules.put(PAGE.relativize(file).toString().replace('\\', '/'), Files.readString(file));
            }
        }
        return modules;
    }

    @ParameterizedTest
    @CsvSource({"main/lineage?node=t:invoices, /topics/", SHOP + "/topology, /drawing"})
    void a_view_says_so_if_its_first_response_is_overdue(String place, String path) {
        open("main", ".application-table");
        browser.evaluate("proxy.holds = path => path.includes('%s'); location.hash = '#/%s'".formatted(path, place));
        browser.await("proxy.requests.some(path => path.includes('" + path + "'))");

        pass(14);

        awaitText(".skeleton", "has not responded yet");
    }

    @ParameterizedTest
    @EnumSource(names = {"OVERVIEW", "SUMMARY"})
    void events_and_keep_alives_do_not_make_an_old_diagnosis_live(View view) {
        open(view);
        for (int seconds = 0; seconds < 40; seconds += 2) {
            pass(2);
            assertThat(text(STATUS)).isEqualTo("Live");
        }
        String time = text(".live .time");

        browser.evaluate("proxy.diagnoses = false");
        pass(30);

        assertThat(text(STATUS)).isEqualTo("Stale");
        assertThat(text(".live .time")).isEqualTo(time);
        assertThat(text(".stale-banner")).contains("no newer diagnosis");
        browser.evaluate("proxy.diagnoses = true");
        pass(2);
        await(".live-now");
    }

    @Test
    void a_pause_of_the_proxy_ends_with_its_next_diagnosis_and_the_age_counts_on_until_then() {
        open(SHOP, ".figures");
        browser.evaluate("proxy.diagnoses = false; proxy.holds = () => true; 0");
        pass(12);
        awaitText(".stale-banner", "12 s old");
        pass(28);
        awaitText(".stale-banner", "40 s old");

        browser.evaluate("proxy.holds = () => false; 0");
        pass(4);

        assertThat(text(STATUS)).isEqualTo("Stale");
        awaitText(".stale-banner", "44 s old");
    }

    @Test
    void a_proxy_that_hangs_just_before_a_diagnosis_is_not_said_to_lack_one() {
        open(SHOP, ".figures");
        browser.evaluate("proxy.diagnoses = false");
        pass(12);
        browser.evaluate("proxy.holds = path => path.endsWith('/shop'); 0");

        pass(10);
        assertThat(text(STATUS)).isEqualTo("Stale");
        assertThat(text(".stale-banner")).doesNotContain("diagnosis");
        pass(2);
        awaitText(".stale-banner", "The proxy does not respond.");
    }

    @Test
    void a_check_asks_again_and_does_not_show_the_earlier_answer_meanwhile() throws Exception {
        open(View.TOPIC_CHECK);
        changeFacts();
        browser.evaluate("proxy.holds = path => path.includes('ifDeleted'); 0");

        browser.click(CHECK_DELETION);

        browser.await("!document.querySelector('.topic-result')");
        browser.evaluate("proxy.holds = () => false; 0");
        pass(2);
        awaitText(".details", "newcomer: ");
    }

    @Test
    void a_panel_drops_what_the_caller_may_no_longer_see() {
        open(View.TOPIC_USERS);
        browser.evaluate(
                "proxy.edit = path => path.includes('/topics/') ? {httpStatus: 404, detail: 'Gone.'} : null; 0");

        pass(12);

        assertThat(text(".details")).contains("Gone.").doesNotContain("shop");
    }

    @Test
    void a_search_that_hangs_says_so_and_opens_nothing_later() {
        open("main", ".application-table");
        browser.evaluate("proxy.holds = () => true; 0");
        browser.type(".search input", "shop");
        browser.press("Enter");
        browser.await("proxy.requests.some(path => path.includes('/search'))");
        assertThat(text(".search-results")).contains("Searching");

        pass(14);
        awaitText(".search-results", "The proxy does not respond.");
        browser.evaluate("proxy.holds = () => false; 0");
        pass(2);

        await(".search-results li");
        browser.evaluate("new Promise(done => requestAnimationFrame(() => setTimeout(done, 200)))");
        assertThat(browser.evaluate("location.hash").textValue()).isEqualTo("#/main");
    }

    @Test
    void after_a_restart_the_chart_ends_at_the_current_lag_and_keeps_each_peak_at_its_time() throws IOException {
        open("main", ".application-table");
        browser.evaluate("""
            proxy.edit = (path, data) => path.includes('/timeline') ? {...data,
              lag: {start: '2026-12-17T02:55:00Z', intervalMs: 300000, peaks: true, records: [9000, 500, 500, 34000]},
              recentLag: {start: '2026-12-17T03:08:00Z', intervalMs: 10000, peaks: false,
                records: Array.from({length: 28}, (unused, i) => i === 18 ? 34000 : 300)}} : null;
            location.hash = '#/%s/timeline?hours=1';
            """.formatted(SHOP));

        awaitText(".chart-caption", "600 at");
        assertThat(text(".chart-caption")).contains("sample every 10 s", "highest lag", "5 min");
        assertThat(pointAt("02:57:00")).contains("at most 9,000");
        assertThat(pointAt("03:10:20")).contains(":20 300 records");
        assertThat(pointAt("03:12:39")).contains(":40 600 records");
        assertThat(pointAt("03:11:00")).contains(":00 34,000 records");
        browser.screenshot(Path.of("target", "page", "restart.png"));
    }

    @Test
    void the_band_of_an_open_problem_reaches_the_current_lag() {
        open("main", ".application-table");
        browser.evaluate("""
            const problem = (state, last) => ({type: 'problem', kind: 'falling_behind', severity: 'critical', title: state,
              text: '', count: 1, instances: [], time: '2026-12-17T03:00:00Z', last, state});
            proxy.edit = (path, data) => path.includes('/timeline') ? {...data,
              events: [problem('open', '2026-12-17T03:12:10Z'), problem('ended', '2026-12-17T03:12:10Z')]} : null;
            location.hash = '#/%s/timeline?hours=1';
            """.formatted(SHOP));

        await(".lag-chart .band");
        assertThat(texts(browser.evaluate("[...document.querySelectorAll('.band')].map(band => band.style.right)")))
                .hasSize(2)
                .containsOnlyOnce("0%");
    }

    /** Points at a time of the chart, which reaches from 02:55:00 to 03:12:40, and returns the text that appears. */
    private String pointAt(String time) {
        browser.evaluate("""
            (() => {
              const at = text => Date.parse(`2026-12-17T${text}Z`) - Date.parse('2026-12-17T02:55:00Z');
              const plot = document.querySelector('.lag-chart .plot');
              const {left, width} = plot.getBoundingClientRect();
              plot.dispatchEvent(new PointerEvent('pointermove', {clientX: left + width * at('%s') / at('03:12:40')}));
            })()
            """.formatted(time));
        return text(".lag-chart .cursor");
    }
}
