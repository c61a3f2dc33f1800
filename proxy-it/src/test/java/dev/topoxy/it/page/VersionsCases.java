package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The versions of an application, and its deployments. */
abstract class VersionsCases extends PageCases {

    private final StreamsApp invoices;

    VersionsCases(Browser browser, RunningShop shop, StreamsApp invoices) {
        super(browser, shop);
        this.invoices = invoices;
    }

    @Test
    void two_versions_are_compared_in_words_and_in_a_drawing() throws IOException {
        open(application("invoices", "/versions"));
        awaitText(".versions", "One version so far");
        shop.stop(invoices);
        shop.start("invoices", "invoices-0", ShopTopologies.copyPaid("enriched-orders", "invoices"), Map.of());
        awaitCount(2, ".history li");
        awaitCount(1, ".comparison .consequences li");
        awaitCount(1, ".comparison .drawing .added");
        browser.screenshot(PICTURES.resolve("comparison.png"));
        JsonNode scrolls = browser.evaluate("document.querySelector('.comparison .canvas').dispatchEvent("
                + "new WheelEvent('wheel', {deltaY: 100, cancelable: true}))");
        assertThat(scrolls.booleanValue())
                .as("whether the wheel scrolls the page")
                .isTrue();

        browser.click(".history li:last-child button");
        awaitText(".versions .message", "The earliest version");
        String address = browser.evaluate("location.hash.slice(2)").textValue();
        assertThat(address).as("the time of a deployment").contains("/versions?version=20");
        open(address);
        awaitText(".versions .message", "The earliest version");
        open(application("invoices", "/versions?version=2020-01-01T00%3A00%3A00Z"));
        awaitText(".versions .message", "no longer stored");
        assertQuiet();
    }

    @Test
    void a_version_that_waits_is_shown_with_its_instances_and_consequences() throws IOException {
        StreamsApp old = shop.start("alerts", "alerts-0", ShopTopologies.copy("enriched-orders", "scores"), Map.of());
        shop.awaitDescription(old);
        StreamsApp next = shop.start("alerts", "alerts-1", ShopTopologies.copy("region-counts", "scores"), Map.of());
        open(application("alerts", "/versions"));
        awaitText(".deployment h2", "Version 2 is waiting for alerts-0");
        awaitText(".deployment-instances .new", "alerts-1");
        awaitText(".history .waiting", "2");
        assertThat(text(".deployment-steps"))
                .contains("Processing pauses", "session timeout")
                .doesNotContain("second");
        awaitCount(1, ".consequences li");
        browser.click(".history li:last-child button");
        browser.await("location.hash.includes('version=')");
        browser.click(".deployment a");
        browser.await("location.hash.endsWith('/versions')");
        awaitCount(1, ".comparison .drawing .added");
        awaitCount(1, ".comparison .drawing .removed");
        browser.screenshot(PICTURES.resolve("deployment.png"));
        browser.evaluate("navigator.clipboard.writeText = async text => window.copied = text;"
                + " document.querySelector('.comparison-head button').click()");
        browser.await("window.copied?.includes('region-counts is a new input topic')");
        open(application("alerts", "/members"));
        awaitText(".instances .waiting", "Version 2, waiting");

        Instant stopping = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        shop.stop(old);
        Instant stopped = Instant.now();
        next.awaitRunning();
        JsonNode pause = awaitJson(
                "applications/alerts", "json.rebalances.flatMap(each => each.interruptions).find(each => each.to)");
        assertThat(Instant.parse(pause.get("from").textValue())).isBetween(stopping, stopped);
        open(application("alerts", "/versions"));
        awaitCount(2, ".history li");
        awaitCount(1, ".comparison .drawing .added");
        browser.await("document.querySelector('.deployment') === null");

        // The topics of the first version, and therefore its id, but with another step.
        shop.stop(next);
        StreamsApp last =
                shop.start("alerts", "alerts-2", ShopTopologies.copyPaid("enriched-orders", "scores"), Map.of());
        awaitText(".history .running .version", "3");
        awaitText(".comparison .drawing", "only-paid");
        browser.click(".history li:nth-child(2) button");
        awaitText(".comparison-head h2", "What version 2 changes");
        awaitCount(1, ".comparison .drawing .removed");
        assertThat(text(".comparison .drawing")).doesNotContain("only-paid");
        shop.stop(last);
        assertQuiet();
    }

    /** Waits until an expression about {@code json}, a response of the cluster's API, has a value. */
    private JsonNode awaitJson(String path, String expression) {
        String request = "fetch('api/v1/clusters/%s/%s').then(response => response.json()).then(json => %s)"
                .formatted(RunningShop.CLUSTER, path, expression);
        return Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .until(() -> browser.evaluate(request), value -> !value.isMissingNode());
    }

    @Test
    void a_rejection_is_a_short_list_below_its_cause_and_fix() throws IOException {
        String cause = "A new filter renumbers 4 stores";
        StreamsApp old = shop.start("tallies", "tallies-0", ShopTopologies.tallies(false), Map.of());
        shop.awaitDescription(old);
        open(application("tallies", "/versions"));
        awaitText(".versions", "One version so far");
        StreamsApp next = shop.start("tallies", "tallies-1", ShopTopologies.tallies(true), Map.of());
        awaitText(".deployment", cause);
        awaitText(".rejection h3", cause);
        assertThat(text(".rejection > p")).startsWith("Keep the existing operators");
        assertThat(count(".rejection > ul li")).isEqualTo(4);
        assertThat(browser.evaluate("document.querySelector('main').innerText").textValue())
                .doesNotContain("KSTREAM-");
        for (boolean dark : new boolean[] {false, true}) {
            browser.emulateScreen(1440, 900, dark);
            browser.await(inView(":is(.step.added, .store)"));
            browser.screenshot(PICTURES.resolve("rejection" + (dark ? "-dark" : "-light") + ".png"));
            assertThat(browser.evaluate(GREEN_STORES).intValue()).isZero();
        }
        JsonNode stored = awaitJson("groups/tallies/history", "json.rejected[0]");
        assertThat(rendered(
                        "components/consequences.js", "Rejection", "{list: [], reason: " + stored.get("reason") + "}"))
                .as("the stored reason")
                .contains(cause);
        open(application(
                "tallies", "/versions?version=" + stored.at("/version/storedAt").textValue()));
        awaitText(".rejection h3", cause);
        assertThat(count(".history .rejected"))
                .as("entries for the deployment and its stored version")
                .isEqualTo(1);
        open("");
        awaitText(".problem-list", cause + ". Keep the existing operators");
        browser.screenshot(PICTURES.resolve("rejection-overview.png"));
        shop.stop(next);
        shop.stop(old);
        assertQuiet();
    }

    @Test
    void a_version_that_is_rejected_without_a_loss_is_shown_with_the_reason() {
        open("");
        assertThat(rendered(
                        "components/deployment.js",
                        "Deployment",
                        "{app: {time: '2026-01-02T12:00:00Z', members: [], deployment: {state: 'refused',"
                                + " since: '2026-01-02T12:00:00Z', reason: 'The reset is unsafe. Upgrade.'}}}"))
                .contains("The reset is unsafe. Upgrade.");
        assertQuiet();
    }

    @Test
    void a_deployment_that_expired_yesterday_has_a_date() {
        open("");
        assertThat(rendered(
                        "components/deployment.js",
                        "Deployment",
                        "{app: {time: '2026-01-02T12:00:00Z', members: [],"
                                + " deployment: {state: 'expired', since: '2026-01-01T12:00:00Z'}}}"))
                .contains("Yesterday, ");
        assertQuiet();
    }
}
