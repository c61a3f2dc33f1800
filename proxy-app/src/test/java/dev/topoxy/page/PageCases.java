package dev.topoxy.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.testkit.Browser;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;

/** Test cases for one part of the page. {@link PageIT} runs them. */
abstract class PageCases {

    /** Pictures of each view, for people who change the page. */
    static final Path PICTURES = Path.of("target", "page");

    final Browser browser;
    final RunningShop shop;

    PageCases(Browser browser, RunningShop shop) {
        this.browser = browser;
        this.shop = shop;
    }

    @BeforeEach
    void resetWindow() {
        browser.emulateScreen(1440, 900, false);
    }

    void open(String place) {
        browser.open("about:blank");
        browser.open(shop.page() + "#/" + place);
        browser.await("document.querySelector('.live-now')");
    }

    static String application(String name, String tab) {
        return RunningShop.CLUSTER + "/applications/"
                + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20") + tab;
    }

    int count(String selector) {
        return browser.evaluate("document.querySelectorAll(`" + selector + "`).length")
                .intValue();
    }

    void awaitCount(int atLeast, String selector) {
        browser.await("document.querySelectorAll(`" + selector + "`).length >= " + atLeast);
    }

    String text(String selector) {
        return browser.evaluate("document.querySelector(`" + selector + "`)?.textContent ?? ''")
                .textValue();
    }

    void awaitText(String selector, String text) {
        browser.await("document.querySelector(`" + selector + "`)?.textContent.includes(`" + text + "`)");
    }

    /** Returns the text of a component with the given properties, which are a JavaScript expression. */
    String rendered(String module, String component, String properties) {
        return browser.evaluate("Promise.all(['vendor/preact/standalone.module.js', '" + module + "']"
                        + ".map(path => import(location.origin + '/' + path)))"
                        + ".then(([{h, render}, {" + component + "}]) => {"
                        + "const place = document.createElement('div');"
                        + "render(h(" + component + ", " + properties + "), place);"
                        + "return place.textContent;})")
                .textValue();
    }

    void assertQuiet() {
        assertThat(browser.errors()).isEmpty();
        assertThat(browser.requested())
                .allMatch(url -> url.startsWith(shop.page()) || url.startsWith("about:") || url.startsWith("blob:"));
    }
}
