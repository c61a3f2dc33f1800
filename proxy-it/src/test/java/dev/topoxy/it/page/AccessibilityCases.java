package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The keyboard focus, and all views, live and stale, in both themes on small and large screens. */
abstract class AccessibilityCases extends PageCases {

    AccessibilityCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    @Test
    void the_focus_stays_in_the_content_while_a_view_is_loading() {
        open("");
        awaitCount(4, ".application-table tbody tr");
        browser.evaluate("document.querySelector('tr [href$=\"/shop\"]').focus()");
        browser.press("Enter");
        awaitCount(4, ".topics .topic");
        assertThat(browser.evaluate("document.activeElement.id").textValue()).isEqualTo("main");
        assertQuiet();
    }

    @Test
    void the_focus_returns_to_the_drawing_when_details_are_closed() {
        open(application("shop", "?node=t%3Apayments"));
        awaitCount(10, ".drawing .topic");
        browser.await("document.querySelector('.details header button')");
        browser.evaluate("document.querySelector('.details header button').focus()");
        browser.press("Enter");
        browser.await("document.activeElement.dataset.id === 't:payments'");
        assertQuiet();
    }

    @Test
    void the_focus_stays_on_a_button_that_copies_text_without_TLS() {
        open(application("shop", "?node=t%3Apayments"));
        awaitText(".details .actions", "Copy name");
        // Browsers offer this only over TLS and to localhost.
        browser.evaluate("Object.defineProperty(navigator, 'clipboard', {value: undefined});"
                + " const button = document.querySelector('.details .actions button');"
                + " button.focus(); button.click();0");
        awaitText(".details .actions", "Copied");
        assertThat(browser.evaluate("document.activeElement.textContent.trim()").textValue())
                .isEqualTo("Copied");
        assertQuiet();
    }

    @Test
    void every_view_is_accessible_and_fits_on_phones_and_wide_screens() throws Exception {
        Map<String, String> views = Map.of(
                "overview",
                "",
                "summary",
                application("shop", ""),
                "timeline",
                application("shop", "/timeline"),
                "stopped",
                application("archiver", ""),
                "topology",
                application("shop", "?node=t%3Apayments"),
                "members",
                application("shop", "/members"),
                "versions",
                application("shop", "/versions"),
                "lineage",
                RunningShop.CLUSTER + "/lineage");
        for (Map.Entry<String, String> view : views.entrySet()) {
            open(view.getValue());
            browser.await("document.querySelector('.skeleton, .lag-chart:empty') === null");
            for (boolean phone : new boolean[] {false, true}) {
                for (boolean dark : new boolean[] {false, true}) {
                    int width = phone ? 390 : 1440;
                    browser.emulateScreen(width, 900, dark);
                    browser.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
                    check(view.getKey(), width, dark, phone == dark);
                }
            }
        }
    }

    private void check(String view, int width, boolean dark, boolean accessibility) throws IOException {
        String name = view + "-" + width + (dark ? "-dark" : "-light");
        browser.screenshot(PICTURES.resolve(name + ".png"));
        assertThat(browser.evaluate("document.documentElement.scrollWidth").intValue())
                .as("width of %s", view)
                .isLessThanOrEqualTo(width);
        if (accessibility) {
            assertThat(Axe.violations(browser)).as("%s at %d px", view, width).isEmpty();
            browser.evaluate("document.body.classList.add('is-stale')");
            browser.screenshot(PICTURES.resolve(name + "-stale.png"));
            assertThat(Axe.violations(browser))
                    .as("stale %s at %d px", view, width)
                    .isEmpty();
            browser.evaluate("document.body.classList.remove('is-stale')");
        }
    }
}
