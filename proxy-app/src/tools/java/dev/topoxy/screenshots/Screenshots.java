package dev.topoxy.screenshots;

import dev.topoxy.page.RunningShop;
import dev.topoxy.page.ShopTopologies;
import dev.topoxy.testkit.Browser;
import dev.topoxy.testkit.KafkaArtifacts;
import dev.topoxy.testkit.KafkaCluster;
import dev.topoxy.testkit.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Renews the pictures of the web page in the documentation. Starts a broker, the proxy and several applications, slows
 * one of them down, and photographs the page. With {@code --keep}, everything keeps running until Ctrl-C.
 */
final class Screenshots {

    private static final int PAYMENTS_PER_TICK = 20;
    private static final Duration QUIET = Duration.ofMinutes(2);
    private static final Duration PROBLEM = Duration.ofMinutes(10);

    /** Time for one payment. At this speed, the application handles a quarter of the payments of the best customer. */
    private static final long SLOW_PAYMENT_NANOS = 40_000_000;

    private Screenshots() {}

    public static void main(String[] args) throws Exception {
        boolean keep = List.of(args).contains("--keep");
        Path directory = Files.createTempDirectory("topoxy-screenshots");
        try (KafkaCluster cluster = KafkaCluster.start(KafkaArtifacts.V4_3);
                RunningShop shop = RunningShop.open(cluster, directory, PAYMENTS_PER_TICK);
                Browser browser = Browser.start(directory)
                        .orElseThrow(() -> new IllegalStateException("Install Chromium to take pictures."))) {
            startApplications(shop);
            System.out.println("The page is at " + shop.page());
            wait(QUIET);
            shop.slowDown(SLOW_PAYMENT_NANOS);
            browser.emulateScreen(1440, 900, false);
            browser.open(shop.page());
            Awaitility.await("problem of shop")
                    .atMost(PROBLEM)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> browser.evaluate("document.body.textContent.includes('payments is falling behind')")
                            .booleanValue());
            photograph(browser, shop.page(), "overview", 640, "", ".application-table");
            String topic = "#/prod-eu/applications/shop?node=t%3Apayments";
            photograph(browser, shop.page(), "topology", 1000, topic, "body:has(.drawing .topic) .chart canvas");
            System.out.println("Renewed the pictures in docs/images.");
            if (keep) {
                new CountDownLatch(1).await();
            }
        }
        System.exit(0);
    }

    private static void startApplications(RunningShop shop) {
        for (int instance = 0; instance < 3; instance++) {
            shop.startShop(instance, false);
        }
        Map.of(
                        "invoice-export", List.of("enriched-orders", "invoices"),
                        "fraud-scoring", List.of("enriched-orders", "scores"),
                        "crm-sync", List.of("customers-clean", "crm"),
                        "ops-dashboard", List.of("region-counts", "dashboard"),
                        "web-stats", List.of("click-report", "visits"))
                .forEach((name, topics) ->
                        shop.start(name, name + "-0", ShopTopologies.copy(topics.get(0), topics.get(1)), Map.of()));
        shop.start(
                "ledger",
                "ledger-0",
                ShopTopologies.copy("invoices", "bookings"),
                Map.of("enable.metrics.push", "false"));
        shop.awaitRunning();
    }

    /** Lets time pass, which the history of the page needs. */
    private static void wait(Duration time) throws InterruptedException {
        boolean unused = new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void photograph(Browser browser, String page, String name, int height, String place, String ready)
            throws IOException {
        Path pictures = Workspace.module().resolveSibling("docs").resolve("images");
        for (boolean dark : new boolean[] {false, true}) {
            browser.emulateScreen(1440, height, dark);
            browser.open("about:blank");
            browser.open(page + place);
            browser.await("document.querySelector('" + ready + "')");
            browser.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
            browser.screenshot(pictures.resolve(name + (dark ? "-dark" : "-light") + ".png"));
        }
    }
}
