package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;

/** Test cases for one part of the page. {@link PageIT} runs them. */
abstract class PageCases {

    /** Pictures of each view, for people who change the page. */
    static final Path PICTURES = Path.of("target", "page");

    /** An expression for the number of green parts of the stores in a comparison. */
    static final String GREEN_STORES = """
        (() => {
          const probe = document.body.appendChild(document.createElement('i'));
          probe.style.color = 'var(--good)';
          const green = getComputedStyle(probe).color;
          probe.remove();
          return [...document.querySelectorAll('.comparison .store *')].map(part => getComputedStyle(part))
            .filter(({fill, stroke}) => fill === green || stroke === green).length;
        })()\
        """;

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

    /** Returns an expression for whether there are such nodes in a comparison, and all can be seen without scrolling. */
    static String inView(String selector) {
        return inView(".comparison", selector);
    }

    static String inView(String part, String selector) {
        return """
            (() => {
              const view = document.querySelector('%1$s .canvas')?.getBoundingClientRect();
              const boxes = [...document.querySelectorAll('%1$s %2$s')].map(node => node.getBoundingClientRect());
              return boxes.length > 0 && boxes.every(box => box.left >= view.left && box.right <= view.right
                && box.top >= view.top && box.bottom <= Math.min(view.bottom, innerHeight));
            })()\
            """.formatted(part, selector);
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
        return browser.evaluate("Promise.all(['lib/preact.js', '" + module + "']"
                        + ".map(path => import(location.origin + '/' + path)))"
                        + ".then(([{h, render}, {" + component + "}]) => {"
                        + "const place = document.createElement('div');"
                        + "render(h(" + component + ", " + properties + "), place);"
                        + "return place.textContent;})")
                .textValue();
    }

    void assertQuiet() {
        // The page retries the drawing of a version that has just been deployed, until its description is stored.
        assertThat(browser.errors())
                .filteredOn(error -> !(error.contains("status of 404") && error.contains("/drawing/diff?")))
                .isEmpty();
        assertThat(browser.requested())
                .allMatch(url -> url.startsWith(shop.page()) || url.startsWith("about:") || url.startsWith("blob:"));
    }
}
