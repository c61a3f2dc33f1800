package dev.topoxy.tools.screenshots;

import dev.topoxy.app.testkit.Browser;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Cleanup;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** Renews the pictures in the documentation. They show the demo, once Topoxy has reported all its problems. */
final class Screenshots {

    private static final int WIDTH = 1200;
    private static final Duration HISTORY = Duration.ofSeconds(210);
    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final Pattern SHOP_IS_BEHIND = Pattern.compile("Open (http\\S+/)#/demo/applications/shop");
    private static final Path PICTURES = Workspace.root().resolve("docs/images");

    private final Browser browser;
    private final String page;

    private Screenshots(Browser browser, String page) {
        this.browser = browser;
        this.page = page;
    }

    public static void main(String[] args) throws IOException {
        Path directory = Files.createTempDirectory("topoxy-screenshots");
        try (Browser browser = Browser.start(directory)
                        .orElseThrow(() -> new IllegalStateException("Install Chromium to take pictures."));
                ChildJvm demo = startDemo(directory.resolve("demo.log"))) {
            new Screenshots(browser, awaitPage(demo)).takeAll();
        }
        Cleanup.delete(directory);
        System.exit(compressPictures());
    }

    /** Returns the exit code of pngquant. */
    private static int compressPictures() throws IOException {
        return new ProcessBuilder("sh", "-c", "pngquant --force --nofs --ext .png *.png")
                .directory(PICTURES.toFile())
                .inheritIO()
                .start()
                .onExit()
                .join()
                .exitValue();
    }

    private static ChildJvm startDemo(Path log) {
        return ChildJvm.start(new ChildJvm.Command(
                "demo",
                System.getProperty("java.class.path"),
                ManagementFactory.getRuntimeMXBean().getInputArguments(),
                "dev.topoxy.tools.demo.Demo",
                List.of(),
                log));
    }

    /** Returns the address of the web page, as soon as all applications of the demo have started. */
    private static String awaitPage(ChildJvm demo) {
        return Awaitility.await("the applications of the demo, see " + demo.log())
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> !demo.isAlive())
                .until(
                        () -> SHOP_IS_BEHIND
                                .matcher(Files.readString(demo.log()))
                                .results()
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .group(1);
    }

    private void takeAll() throws IOException {
        String shop = "#/demo/applications/shop";
        String invoices = "#/demo/applications/invoices";
        Instant chartsFilled = Instant.now().plus(HISTORY);
        Awaitility.await().atMost(TIMEOUT).until(() -> Instant.now().isAfter(chartsFilled));
        browser.hideScrollbars();
        take("summary", 800, invoices, "body:has(.diagnosis .others) .lag-chart svg");
        take("overview", 540, "", "body:has(.problem-list li + li) .application-table");
        take("topology", 800, shop + "/topology?node=t%3Aorders", "body:has(.drawing .topic) .chart canvas");
    }

    private void awaitElement(String place, String selector) {
        browser.open("about:blank");
        browser.open(page + place);
        Awaitility.await(selector + " at " + place)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> browser.evaluate("document.querySelector('" + selector + "') !== null")
                        .booleanValue());
    }

    private void take(String name, int height, String place, String ready) throws IOException {
        for (boolean dark : new boolean[] {false, true}) {
            browser.emulateScreen(WIDTH, height, dark);
            awaitElement(place, ready);
            browser.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
            browser.screenshot(PICTURES.resolve(name + (dark ? "-dark" : "-light") + ".png"));
        }
    }
}
