package dev.topoxy.it.page.stubbed;

import dev.topoxy.app.api.AbstractApiTest;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * The web page in Chromium, over the real API and an invented application {@code shop}. The page has a virtual clock;
 * {@code virtual-time.js} explains it. Skipped on machines without Chromium.
 */
abstract class StubbedPage extends AbstractApiTest {

    static final String SHOP = "main/applications/shop";

    @SuppressWarnings("NullAway.Init") // set by startBrowser
    static Browser browser;

    final ReportedMetrics metrics = new ReportedMetrics("shop");

    @BeforeAll
    static void startBrowser(@TempDir Path directory) throws IOException {
        Optional<Browser> started = Browser.start(directory);
        Assumptions.assumeTrue(started.isPresent(), "no Chromium on this machine");
        browser = started.get();
        browser.runBeforeEachPage(Files.readString(Path.of("src/test/resources/page/virtual-time.js")));
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @Override
    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics unused) {
        return super.startModel(history, metrics);
    }

    @BeforeEach
    void deployShop() throws Exception {
        browser.emulateScreen(1440, 900, false);
        push("shop", new Uuid(1, 1), Described.small("payments", "first", "totals", "invoices"));
        push("shop", new Uuid(1, 2), Described.small("payments", "second", "sums", "invoices"));
        model.diagnose();
    }

    @AfterEach
    void closePage() {
        browser.open("about:blank");
    }

    /** Opens an address of the page, and waits for an element. */
    void open(String place, String selector) {
        browser.open("http://" + listen + "/#/" + place);
        await(".live-now");
        await(selector);
    }

    void pass(int seconds) {
        browser.evaluate("proxy.pass(" + seconds + ")");
    }

    void await(String selector) {
        browser.await("document.querySelector(`" + selector + "`)");
    }

    void awaitText(String selector, String text) {
        browser.await(textOf(selector) + ".includes(`" + text + "`)");
    }

    String text(String selector) {
        return browser.evaluate(textOf(selector)).textValue();
    }

    static List<String> textsOf(String selector) {
        return texts(
                browser.evaluate("[...document.querySelectorAll(`" + selector + "`)].map(each => each.textContent)"));
    }

    private static String textOf(String selector) {
        return "(document.querySelector(`" + selector + "`)?.textContent ?? '').replaceAll('\\u00a0', ' ')";
    }
}
