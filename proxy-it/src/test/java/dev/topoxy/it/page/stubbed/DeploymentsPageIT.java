package dev.topoxy.it.page.stubbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The Versions tab after version 2 of the shop was rolled back, and deployed again. */
class DeploymentsPageIT extends StubbedPage {

    @Test
    void each_deployment_is_listed_as_it_was_judged_then() throws Exception {
        push("shop", new Uuid(1, 1), Described.small("payments", "first", "totals", "invoices"));
        push("shop", new Uuid(1, 2), Described.small("payments", "second", "sums", "invoices"));
        model.diagnose();

        open("main/applications/shop/versions", ".history");
        awaitText(".history li:nth-child(1)", "Deployed again from version 1");
        awaitText(".comparison", "sums may come back with a gap");
        browser.click(".history li:nth-child(2) button");
        awaitText(".comparison-head h2", "What the rollback to version 1 changes");
        awaitText(".comparison", "totals may come back with a gap");
        browser.screenshot(Path.of("target", "page", "rollback.png"));
        browser.click(".history li:nth-child(3) button");
        awaitText(".comparison-head h2", "What version 2 changes");
        awaitText(".comparison", "start empty");
        assertThat(browser.evaluate("document.querySelectorAll('.history li').length")
                        .intValue())
                .isEqualTo(4);
    }
}
