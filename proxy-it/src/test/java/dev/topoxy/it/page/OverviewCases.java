package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import dev.topoxy.filters.support.HumanReadable;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The overview of all applications, and the search. */
abstract class OverviewCases extends PageCases {

    OverviewCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    @Test
    void the_overview_shows_all_applications_and_updates_their_numbers() {
        open("");
        awaitCount(4, ".application-table tbody tr");
        browser.await("/\\d/.test(document.querySelector('tr:has([href$=\"/shop\"]) .lag + .number')?.textContent)");
        String time = text(".live .time");
        assertThat(time).matches("[\\d:]{8} UTC([+-][\\d:]+)?");
        browser.await("document.querySelector('.live .time').textContent !== '" + time + "'");
        // These clients send no metrics, but their offsets show the lag.
        for (String name : List.of("ledger", "mailer")) {
            browser.await("/^\\d/.test(document.querySelector('tr:has([href$=\"/" + name + "\"]) .lag')?.textContent)");
        }
        assertQuiet();
    }

    @Test
    void numbers_are_lower_bounds_if_some_instances_do_not_use_the_proxy() {
        open("");
        String row = "tr:has([href$=\"/web-stats\"])";
        awaitText(row, "1 of 2 seen");
        awaitText(row + " .lag", "+");
        open(application("web-stats", "/topology"));
        awaitText(".drawing [data-id='t:clicks']", "+ behind");
        open(RunningShop.CLUSTER + "/lineage");
        awaitText(".drawing [data-id='a:web-stats']", "+ behind");
        assertQuiet();
    }

    @Test
    void a_search_with_the_keyboard_leads_to_a_topic() {
        open("");
        browser.press("/");
        browser.await("document.activeElement.type === 'search'");
        browser.type(".search input", "payments");
        awaitText(".search-results", "payments");
        browser.type(".search input", "region-c");
        assertThat(text(".search-results")).doesNotContain("payments");
        awaitText(".search-results", "region-counts");
        browser.press("Enter");
        browser.await("location.hash.includes('node=t%3Aregion-counts')");
        awaitText(".details h2", "region-counts");
        assertQuiet();
    }

    @Test
    void a_search_takes_an_enter_that_comes_before_its_results() {
        open("");
        browser.evaluate(
                "window.fetch = (send => (path, options) => path.includes('/search')"
                        + " ? new Promise(go => window.answer = go).then(() => send(path, options)) : send(path, options))(window.fetch);0");
        browser.type(".search input", "region-counts");
        browser.press("Enter");

        browser.await("window.answer");
        browser.evaluate("window.answer()");

        browser.await("location.hash.includes('node=t%3Aregion-counts')");
        assertQuiet();
    }

    @Test
    void a_long_search_says_that_it_is_cut_and_reaches_each_application_with_a_store() {
        open("");
        browser.emulateScreen(1440, 400, false);
        browser.evaluate("""
            const results = [...Array(10).keys()].map(i => ({kind: 'topic', name: 'sum' + i, applications: ['shop']}))
              .concat({kind: 'store', name: 'sums', applications: ['invoices', 'shop']});
            window.fetch = (send => (path, options) =>
              path.includes('/search') ? Promise.resolve(Response.json({results})) : send(path, options))(window.fetch);
            0
            """);
        browser.type(".search input", "sum");
        awaitText(".search-results", "Only the first 10");

        browser.press("ArrowUp");

        awaitText(".search-results [aria-selected=true]", "sumsStore of shop");
        browser.await("document.querySelector('#search-result-11').getBoundingClientRect().bottom <= innerHeight + 1");
        assertQuiet();
    }

    @Test
    void durations_have_the_format_of_the_proxys_texts() {
        open("");
        for (long ms : new long[] {
            0, 40, 1_000, 1_840, 9_990, 59_900, 65_000, 118_000, 179_600, 725_000, 5_400_000, 90_000_000, 600_000_000
        }) {
            String formatted = "import(location.origin + '/lib/format.js').then(({duration}) => duration(" + ms + "))";
            assertThat(browser.evaluate(formatted).textValue().replace('\u00a0', ' '))
                    .isEqualTo(HumanReadable.duration(Duration.ofMillis(ms)));
        }
        assertQuiet();
    }

    @Test
    void while_the_store_is_being_read_the_page_does_not_ask_to_connect_applications() {
        open("");
        assertThat(rendered(
                        "views/overview.js",
                        "Overview",
                        "{cluster: 'prod-eu', route: {params: {}}, live: {data: {total: 0, complete: false}}}"))
                .contains("not complete")
                .doesNotContain("bootstrap.servers");
        assertQuiet();
    }

    @Test
    void a_list_that_is_not_complete_gives_no_all_clear() {
        open("");
        String list =
                "{total: 2, complete: false, incomplete: 'It has just started.', counts: {healthy: 2}, applications: []}";
        assertThat(rendered(
                        "views/overview.js",
                        "Overview",
                        "{cluster: 'prod-eu', route: {params: {}}, live: {data: " + list + "}}"))
                .contains("No problem found so far", "not complete", "It has just started.")
                .doesNotContain("No application needs attention");
        assertQuiet();
    }

    @Test
    void a_broker_that_several_applications_suffer_from_is_named_once() {
        open("");
        String properties = """
            {cluster: 'prod-eu', route: {params: {}}, live: {data: {total: 3, complete: true, counts: {warning: 3},
              time: '2026-01-01T00:10:00Z', sharedProblems: [{title: 'Broker 2 is slow', applications: ['a', 'b']}],
              applications: [['a', 'Broker 2 is slow'], ['b', 'Broker 2 is slow'], ['c', 'Throttled']].map(
                ([application, title]) => ({application, status: 'warning', instances: {seen: 1},
                  problems: [{kind: 'any', title, text: 'Why.', since: '2026-01-01T00:09:00Z'}]}))}}}
            """;
        String shown = rendered("views/overview.js", "Overview", properties);

        assertThat(shown.substring(0, shown.indexOf("All applications")))
                .containsOnlyOnce("Broker 2 is slow")
                .contains("Also in b.", "Throttled");
        assertQuiet();
    }

    @Test
    void links_lead_to_the_overview_until_a_cluster_is_known() {
        open("");
        String link = "import(location.origin + '/lib/router.js').then(({href}) => href({view: 'lineage'}))";
        assertThat(browser.evaluate(link).textValue()).isEqualTo("#/");
        assertQuiet();
    }

    @Test
    void rejected_clients_are_text_and_marked_as_not_verified() {
        open("");
        String shown = browser.evaluate("""
            (async () => {
              const {html, render} = await import('./lib/preact.js');
              const {RejectedClients} = await import('./components/rejected.js');
              const client = {clientId: '<b>shop</b>', address: '10.0.0.7', title: 'User alice cannot log in',
                text: 'Correct `sasl.jaas.config`.', last: new Date().toISOString()};
              const parent = document.createElement('div');
              render(html`<${RejectedClients} clients=${[client]} now=${Date.now()} />`, parent);
              return parent.textContent;
            })()
            """).textValue();

        assertThat(shown)
                .contains("Not verified", "<b>shop</b>", "from 10.0.0.7", "User alice cannot log in", "just now");
    }
}
