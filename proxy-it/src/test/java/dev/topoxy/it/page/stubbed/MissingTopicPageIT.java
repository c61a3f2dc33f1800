package dev.topoxy.it.page.stubbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Looks at an application whose output the brokers do not have. */
class MissingTopicPageIT extends StubbedPage {

    private static final String OUTPUT = ".drawing [data-id='t:invoices']";

    @Override
    protected StubbedModel stubs(TopologyHistory history, LiveMetrics reported) {
        StubbedTopics brokers = new StubbedTopics();
        brokers.deleted.add("invoices");
        return super.stubs(history, reported).brokers(brokers);
    }

    @Test
    void the_lineage_and_the_topology_mark_the_topic() throws Exception {
        open("main/lineage?node=t:invoices", OUTPUT + ".missing");
        awaitText(".details", "The brokers do not have this topic");
        assertThat(textsOf(".drawing .missing .note")).containsExactly("missing");
        browser.screenshot(Path.of("target", "page", "missing-topic.png"));

        open(SHOP + "/topology?node=t:invoices", ".drawing .store");
        await(OUTPUT + ".missing");
        awaitText(".details", "The brokers do not have this topic");
        assertThat(browser.errors()).isEmpty();
    }
}
