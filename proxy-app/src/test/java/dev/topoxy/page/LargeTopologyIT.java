package dev.topoxy.page;

import dev.topoxy.filters.store.BuiltInStores;
import dev.topoxy.filters.store.HistoryStore;
import dev.topoxy.store.StoreContents;
import dev.topoxy.testkit.Browser;
import dev.topoxy.testkit.FreePorts;
import dev.topoxy.testkit.ProxyProcess;
import dev.topoxy.testkit.RandomTopology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large topologies on the web page of a proxy with the default heap. Skipped on machines without Chromium. */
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
        proxy = ProxyProcess.withConfig(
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
        HistoryStore store = BuiltInStores.create(BuiltInStores.FILE, NO_BROKER).orElseThrow();
        try {
            store.configure(Map.of("directory", files.toString()));
            StoreContents.add(store, "joins", RandomTopology.of(1, 195));
            StoreContents.add(store, "joins", RandomTopology.of(1, 200));
            StoreContents.add(store, "long-edges", longEdges());
        } finally {
            store.close();
        }
        return files;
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
        open("joins");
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
    void a_topology_whose_long_edges_would_fill_the_heap_is_shown_as_text() {
        open("long-edges");
        browser.await("document.querySelector('.message')?.textContent.includes('Raise -Xmx')");
        browser.await("document.querySelector('.message pre')?.textContent.includes('p120')");
    }
}
