package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.HistoryStore;
import dev.topoxy.filters.testkit.RandomTopology;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.StoreContents;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Large topologies on the web page of a proxy with a heap of 64 MB. Skipped on machines without Chromium. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LargeTopologyIT {

    /** The descriptions are already stored, so the tests need no broker. */
    private static final String NO_BROKER = "127.0.0.1:1";

    @TempDir
    static Path directory;

    private static Browser browser;
    private static ProxyProcess proxy;
    private static String admin;

    @BeforeAll
    static void start() throws IOException {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        browser = started.get();
        browser.emulateScreen(1440, 900, false);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        admin = "127.0.0.1:" + FreePorts.one();
        String config = """
            admin: {listen: %s}
            clusters:
              - bootstrap.servers: %s
                listen: %s
                topology.description:
                  group.streams.topology.description.class: file
                  plugin.config: {directory: %s}
            """.formatted(admin, NO_BROKER, listen, storeTopologies());
        proxy = ProxyProcess.withSmallHeap(
                Files.writeString(directory.resolve("topoxy.yaml"), config), listen, directory.resolve("proxy.log"));
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (proxy != null) {
            proxy.close();
        }
    }

    private static Path storeTopologies() throws IOException {
        Path files = Files.createDirectory(directory.resolve("store"));
        HistoryStore store = BuiltInStores.create(
                        BuiltInStores.FILE, KafkaAccess.plain(NO_BROKER), HeapShare.unlimited())
                .orElseThrow();
        try {
            store.configure(Map.of("directory", files.toString()));
            StoreContents.add(store, "joins", RandomTopology.of(1, 195));
            StoreContents.add(store, "joins", RandomTopology.of(1, 200));
            StoreContents.add(store, "counts", counts(false));
            StoreContents.reject(store, "counts", counts(true), "A new filter renumbers 1 store. More follows.");
            StoreContents.add(store, "windows", ShopTopologies.tallies(false));
            StoreContents.reject(store, "windows", ShopTopologies.tallies(false), "It has other windows. Keep them.");
            StoreContents.add(store, "long-edges", longEdges());
        } finally {
            store.close();
        }
        return files;
    }

    /** Returns 40 counts. The last one may start with a filter, which renumbers a store far below it. */
    private static Topology counts(boolean filters) {
        StreamsBuilder builder = new StreamsBuilder();
        for (int i = 1; i < 40; i++) {
            builder.stream("in-" + i).groupByKey().count();
        }
        KStream<String, String> last = builder.stream("last");
        if (filters) {
            last = last.filter((key, value) -> true);
        }
        for (int i = 0; i < 20; i++) {
            last = last.mapValues(value -> value);
        }
        last.groupByKey().count();
        return builder.build();
    }

    /** Returns a chain of 120 processors, all of which also send records to three sinks at its end. */
    private static Topology longEdges() {
        ProcessorSupplier<String, String, String, String> ignore = () -> new ContextualProcessor<>() {
            @Override
            public void process(Record<String, String> message) {}
        };
        String[] steps = IntStream.rangeClosed(0, 120).mapToObj(i -> "p" + i).toArray(String[]::new);
        Topology topology = new Topology().addSource(steps[0], "in");
        for (int i = 1; i < steps.length; i++) {
            topology.addProcessor(steps[i], ignore, steps[i - 1]);
        }
        return topology.addSink("a", "a", steps).addSink("b", "b", steps).addSink("c", "c", steps);
    }

    private static void open(String place) {
        browser.open("about:blank");
        browser.open("http://" + admin + "/#/main/applications/" + place);
    }

    @Test
    void a_topology_with_500_nodes_and_many_joins_is_drawn_and_fits_in_the_window() throws IOException {
        open("joins/topology");
        browser.await("document.querySelectorAll('.drawing .step').length >= 500");
        browser.screenshot(PageCases.PICTURES.resolve("large.png"));
        browser.click("[aria-label=\"Show everything\"]");
        browser.await("document.querySelector('.drawing').getBoundingClientRect().width <= innerWidth");
        browser.screenshot(PageCases.PICTURES.resolve("large-whole.png"));
    }

    @Test
    void two_versions_with_500_nodes_are_compared_in_a_drawing() {
        open("joins/versions");
        browser.await("document.querySelector('.comparison .drawing .added')");
    }

    @Test
    void a_rejected_version_from_before_a_restart_opens_with_its_changes_in_view() throws IOException {
        open("counts/versions");
        browser.await("document.querySelector('.history .rejected')?.textContent.includes('renumbers 1 store')");
        browser.click(".history .rejected button");
        browser.await("document.querySelector('.rejection > p')?.textContent.startsWith('Keep the existing')");
        browser.await(PageCases.inView(":is(.step.added, .store.added, .store.removed)"));
        browser.screenshot(PageCases.PICTURES.resolve("large-rejected.png"));
        assertThat(browser.evaluate(PageCases.GREEN_STORES).intValue()).isZero();
    }

    @Test
    void a_rejected_version_is_not_called_safe_if_descriptions_do_not_show_the_reason() throws IOException {
        open("windows/versions");
        browser.await("document.querySelector('.history .rejected')");
        browser.click(".history .rejected button");
        browser.await("document.querySelector('.comparison .store')");
        browser.screenshot(PageCases.PICTURES.resolve("rejected-for-settings.png"));
        assertThat(browser.evaluate("document.querySelector('.comparison').textContent")
                        .textValue())
                .startsWith("It has other windows")
                .doesNotContain("kept", "keep their contents");
    }

    @Test
    void a_topology_whose_long_edges_would_fill_the_heap_is_shown_as_text() {
        open("long-edges/topology");
        browser.await("document.querySelector('.message')?.textContent.includes('Raise -Xmx')");
        browser.await("document.querySelector('.message pre')?.textContent.includes('p120')");
    }

    /** Runs last, because the notice stays for a minute. */
    @Test
    @Order(Integer.MAX_VALUE)
    void a_full_heap_share_is_named_on_the_page() throws IOException {
        HostPort address = HostPort.parse(admin);
        List<Socket> incomplete = new ArrayList<>();
        try {
            for (int i = 0; i < 30; i++) {
                incomplete.add(new Socket(address.host(), address.port()));
                incomplete
                        .get(i)
                        .getOutputStream()
                        .write(("GET /" + "x".repeat(60_000)).getBytes(StandardCharsets.US_ASCII));
            }
            Socket last = incomplete.get(incomplete.size() - 1);
            last.setSoTimeout(20_000);
            assertThat(last.getInputStream().read()).as("rejection").isEqualTo('H');
        } finally {
            for (Socket socket : incomplete) {
                socket.close();
            }
        }

        open("windows");

        browser.await("document.querySelector('.shortage-banner')?.textContent.includes('Raise -Xmx')");
        browser.screenshot(PageCases.PICTURES.resolve("shortage.png"));
    }
}
