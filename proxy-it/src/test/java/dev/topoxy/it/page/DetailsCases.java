package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import org.junit.jupiter.api.Test;

/** The details of a selected node. */
abstract class DetailsCases extends PageCases {

    DetailsCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    @Test
    void a_shared_address_opens_the_selected_topic_with_its_history() {
        open(application("shop", "?node=t%3Apayments"));
        awaitText(".details h2", "payments");
        awaitText(".details .big", "records behind");
        assertThat(count("[aria-live=polite] .big"))
                .as("numbers that a screen reader announces whenever they change")
                .isZero();
        awaitCount(4, ".partitions tbody tr");
        browser.await("document.querySelector('.chart canvas')");
        assertQuiet();
    }

    @Test
    void details_explain_why_a_number_is_missing() {
        open(application("shop", "?node=s%3Ageo-store"));
        awaitText(".details", "State store");
        assertThat(text(".details")).doesNotContain("keys");
        open(application("shop", "?node=t%3Ageo"));
        awaitText(".details .reason", "Kafka Streams measures neither for global stores.");
        open(application("ledger", "?node=t%3Aregion-counts"));
        awaitText(".details .big", "records behind");
        // The producer is not a Streams application, and older clients do not send what they write.
        open(application("shop", "?node=t%3Apayments"));
        awaitText(".details .facts", "Written byno other known application");
        assertQuiet();
    }

    @Test
    void details_lead_to_the_consumer_that_falls_behind() {
        open("");
        String properties = """
            {id: 't:orders', cluster: 'prod-eu', drawing: {shapes: [], frames: [], edges: []},
              notes: {
                topics: new Map([['orders', {topic: 'orders', kind: 'input'}]]),
                users: new Map(), topicTone: () => 'critical'},
              app: {
                application: 'billing',
                members: [{member: 'a', instance: 'consumer-billing-1', active: []}],
                problems: [{kind: 'falling_behind', severity: 'critical', topic: 'orders', member: 'a'}]}}
            """;
        assertThat(rendered("components/details.js", "Details", properties)).contains("Show consumer-billing-1");
        assertQuiet();
    }
}
