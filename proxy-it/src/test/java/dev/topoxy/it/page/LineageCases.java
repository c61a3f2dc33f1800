package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Browser;
import org.junit.jupiter.api.Test;

/** The lineage of a cluster. */
abstract class LineageCases extends PageCases {

    LineageCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    @Test
    void the_lineage_connects_applications_by_their_topics() {
        open(RunningShop.CLUSTER + "/lineage");
        awaitCount(4, ".drawing .application");
        browser.evaluate("document.querySelector('.drawing [data-id=\"a:shop\"]')"
                + ".dispatchEvent(new MouseEvent('click', {bubbles: true}))");
        awaitText(".details", "enriched-orders");
        browser.click(".details a.button");
        browser.await("location.hash.endsWith('/applications/shop')");
        assertQuiet();
    }

    @Test
    void a_topic_shows_its_users_and_what_its_deletion_would_break() throws Exception {
        open(RunningShop.CLUSTER + "/lineage?node=t%3Aenriched-orders");
        awaitText(".topic-uses", "shopoutputIn its topology");
        awaitText(".details", "What may be missing");
        browser.click(".topic-change button[type=button]");
        // The brokers of this test create missing topics.
        awaitText(".details", "shop: unknown. It runs on if");
        browser.screenshot(PICTURES.resolve("topic-users.png"));
        assertQuiet();
    }

    @Test
    void the_lineage_claims_nothing_about_applications_that_are_not_in_the_list() {
        open(application("shop", "/topology"));
        // In a large cluster, the list contains only the most urgent applications.
        browser.evaluate("window.fetch = (send => (path, options) => path.includes('/events')"
                + " ? Promise.resolve(new Response(new ReadableStream({start: stream =>"
                + " stream.enqueue(new TextEncoder().encode('data: {\"time\": \"2026-01-01T00:00:00Z\", \"applications\": []}\\n\\n'))})))"
                + " : send(path, options))(window.fetch);0");
        browser.evaluate("location.hash = '#/" + RunningShop.CLUSTER + "/lineage'");
        awaitCount(4, ".drawing .application");
        assertThat(count(".drawing .application .mark")).isZero();
        assertQuiet();
    }

    @Test
    void a_drawing_keeps_its_place_when_an_update_fails() {
        open("");
        // Updates the drawing all the time. As many updates fail as the test says.
        browser.evaluate("window.failures = 0; window.updates = 0;"
                + " window.setTimeout = (set => (call, ms) => set(call, ms >= 10000 && ms <= 30000 ? 100 : ms))(window.setTimeout);"
                + " window.fetch = (send => (path, options) => path.endsWith('/drawing')"
                + " && (window.updates++, window.failures > 0) && window.failures--"
                + " ? Promise.reject(new Error('offline')) : send(path, options))(window.fetch);0");
        browser.evaluate("location.hash = '#/" + RunningShop.CLUSTER + "/lineage'");
        awaitCount(4, ".drawing .application");
        browser.click("[aria-label=\"Zoom in\"]");
        String place = "document.querySelector('.canvas > g').getAttribute('transform')";
        JsonNode before = browser.evaluate(place);
        browser.evaluate("window.failures = 1; window.updates = 0");
        browser.await("window.failures === 0 && window.updates > 2");
        assertThat(browser.evaluate(place)).isEqualTo(before);
        assertQuiet();
    }

    @Test
    void a_topic_with_the_name_of_an_application_does_not_get_its_numbers() {
        open("");
        JsonNode notes = browser.evaluate("""
            import(location.origin + '/lib/numbers.js').then(({LineageNotes}) => ['application', 'topic'].map(kind =>
              new LineageNotes({applications: [{application: 'sales', lag: 7}]}, new Map()).shape({kind, name: 'sales'}).note))
            """);

        assertThat(notes).extracting(JsonNode::textValue).containsExactly("7 behind", "no reader known");
    }
}
