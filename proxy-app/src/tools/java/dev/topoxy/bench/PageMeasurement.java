package dev.topoxy.bench;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.support.KafkaAccess;
import dev.topoxy.page.ShopTopologies;
import dev.topoxy.store.StoreContents;
import dev.topoxy.testkit.Browser;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.StreamsApp;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Measures the time from opening a view of the web page until it shows its data, with 500 applications. One of them has a
 * topology with 55 nodes, which is drawn. Each round uses new proxies and new browsers.
 */
final class PageMeasurement {

    private static final int APPLICATIONS = 500;
    private static final String DRAWN = "shop";
    private static final String ROW = ".application-table tbody tr";
    private static final String TOPIC = ".drawing .topic";

    private final Testbed testbed;
    private final BenchResults samples;
    private final Path store;

    PageMeasurement(Testbed testbed, BenchResults samples) throws IOException {
        this.testbed = testbed;
        this.samples = samples;
        store = Files.createTempDirectory(testbed.directory(), "page-");
    }

    private record Running(ProxyProcess proxy, String page) implements AutoCloseable {
        String drawing() {
            return page + "#/main/applications/" + DRAWN + "/topology";
        }

        @Override
        public void close() {
            proxy.close();
        }
    }

    /** Stores the descriptions of all applications. */
    void prepare() throws IOException {
        HistoryStore descriptions = BuiltInStores.create(
                        BuiltInStores.FILE, KafkaAccess.plain(testbed.direct()), HeapShare.unlimited())
                .orElseThrow();
        try {
            descriptions.configure(Map.of("directory", store.toString()));
            StoreContents.fill(descriptions, APPLICATIONS - 1);
        } finally {
            descriptions.close();
        }
        testbed.cluster().createTopics(1, ShopTopologies.INPUTS.toArray(String[]::new));
        testbed.cluster().createTopics(1, ShopTopologies.OUTPUTS.toArray(String[]::new));
        String text = Serdes.StringSerde.class.getName();
        try (Running running = start();
                Browser browser = browser();
                StreamsApp unused =
                        StreamsApp.start(StreamsApp.Setup.of(running.proxy().bootstrap(), DRAWN)
                                .withTopology(topics -> ShopTopologies.shop(false))
                                .withSetting("default.key.serde", text)
                                .withSetting("default.value.serde", text))) {
            browser.open(running.drawing());
            browser.await("document.querySelector('" + TOPIC + "')");
        }
    }

    private Browser browser() throws IOException {
        Browser browser =
                Browser.start(testbed.directory()).orElseThrow(() -> new IllegalStateException("Chromium is missing"));
        browser.emulateScreen(1440, 900, false);
        // Chromium keeps a processor busy for more than a second after it has started.
        pause();
        return browser;
    }

    private Running start() throws IOException {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String admin = "127.0.0.1:" + FreePorts.one();
        Path config = Files.writeString(
                testbed.directory().resolve("page.yaml"), """
                    admin: {listen: %s}
                    clusters:
                      - bootstrap.servers: %s
                        listen: %s
                        topology.description:
                          group.streams.topology.description.class: file
                          plugin.config: {directory: %s}
                    """.formatted(admin, testbed.direct(), listen, store));
        return new Running(
                ProxyProcess.withConfig(config, listen, testbed.directory().resolve("page.log")),
                "http://" + admin + "/");
    }

    void round(int round) throws IOException {
        try (Running running = start();
                Browser browser = browser()) {
            browser.open(running.page());
            add("overview", round, browser, "", ROW);
            pause();
            String drawing = URI.create(running.drawing()).getFragment();
            add("topology from the overview", round, browser, "location.hash = '" + drawing + "';", TOPIC);
            browser.evaluate("location.hash = ''");
            browser.await("document.querySelector('" + ROW + "')");
            add("the same again", round, browser, "location.hash = '" + drawing + "';", TOPIC);
        }
        try (Running running = start();
                Browser browser = browser()) {
            browser.open(running.drawing());
            add("topology by its address", round, browser, "", TOPIC);
        }
    }

    /** Waits as long as a person needs to enter an address or read the overview. */
    private static void pause() {
        try {
            Thread.sleep(2_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Measures the time until an element is visible.
     *
     * @param action JavaScript that opens the view; if it is empty, the time since the browser left the last page counts
     */
    private void add(String subject, int round, Browser browser, String action, String shown) {
        String since = action.isEmpty() ? "0" : "performance.now()";
        double millis = browser.evaluate("new Promise(done => {"
                        + "const since = " + since + ";"
                        + action
                        + "const check = () => document.querySelector('" + shown + "') ? requestAnimationFrame(() =>"
                        + " done(performance.now() - since))"
                        + " : requestAnimationFrame(check);"
                        + "check();})")
                .doubleValue();
        samples.add(new Sample(Workloads.PAGE, subject, round, BenchMetric.READY_MILLIS, millis));
    }
}
