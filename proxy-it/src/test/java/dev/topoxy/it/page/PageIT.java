package dev.topoxy.it.page;

import dev.topoxy.app.testkit.Browser;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.streams.StreamsApp;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/**
 * The web page in headless Chromium, over real applications. All cases share the browser and the applications, which
 * are slow to start. Skipped on machines without Chromium.
 */
class PageIT {

    @TempDir
    static Path directory;

    private static Browser browser;
    private static RunningShop shop;
    private static StreamsApp invoices;

    @BeforeAll
    static void start() throws Exception {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        browser = started.get();
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        shop = RunningShop.open(cluster, directory, 8);
        // The first instance bypasses the proxy. It has joined before the proxy counts the instances.
        Map<String, String> direct = Map.of("bootstrap.servers", cluster.bootstrap());
        shop.start("web-stats", "web-stats-0", ShopTopologies.copy("clicks", "visits"), direct)
                .awaitRunning();
        shop.start("web-stats", "web-stats-1", ShopTopologies.copy("clicks", "visits"), Map.of());
        shop.startShop(0, false);
        shop.startShop(1, false);
        invoices = shop.start("invoices", "invoices-0", ShopTopologies.copy("enriched-orders", "invoices"), Map.of());
        shop.start(
                "ledger",
                "ledger-0",
                ShopTopologies.route("region-counts", "scores"),
                Map.of("enable.metrics.push", "false"));
        HostileNameCases.startApplication(shop);
        shop.startConsumer("mailer", "orders", Integer.MAX_VALUE);
        shop.startConsumer("archiver", "clicks", 20);
        shop.awaitRunning();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (shop != null) {
            shop.close();
        }
    }

    @Nested
    class Overview extends OverviewCases {
        Overview() {
            super(PageIT.browser, PageIT.shop);
        }
    }

    @Nested
    class Summary extends SummaryCases {
        Summary() {
            super(PageIT.browser, PageIT.shop);
        }
    }

    @Nested
    class Drawing extends DrawingCases {
        Drawing() {
            super(PageIT.browser, PageIT.shop);
        }
    }

    @Nested
    class Details extends DetailsCases {
        Details() {
            super(PageIT.browser, PageIT.shop);
        }
    }

    @Nested
    class Members extends MembersCases {
        Members() {
            super(PageIT.browser, PageIT.shop);
        }
    }

    @Nested
    class Versions extends VersionsCases {
        Versions() {
            super(PageIT.browser, PageIT.shop, invoices);
        }
    }

    @Nested
    class Lineage extends LineageCases {
        Lineage() {
            super(PageIT.browser, PageIT.shop);
        }
    }

    @Nested
    class Connection extends ConnectionCases {
        Connection() {
            super(PageIT.browser, PageIT.shop, directory);
        }
    }

    @Nested
    class HostileNames extends HostileNameCases {
        HostileNames() {
            super(PageIT.browser, PageIT.shop);
        }
    }

    @Nested
    class Accessibility extends AccessibilityCases {
        Accessibility() {
            super(PageIT.browser, PageIT.shop);
        }
    }
}
