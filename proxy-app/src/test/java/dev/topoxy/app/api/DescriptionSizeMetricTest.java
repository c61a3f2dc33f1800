package dev.topoxy.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.metrics.GroupCatalogMetrics;
import dev.topoxy.app.metrics.Metrics;
import dev.topoxy.filters.testkit.Descriptions;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DescriptionSizeMetricTest extends AbstractApiTest {

    private static final String SERIES = "topoxy_descriptions_bytes{cluster=\"main\"} ";

    @Test
    void the_metric_is_the_sum_of_the_sizes_that_the_api_shows() throws Exception {
        assertThat(scrape()).contains(0.0);
        pushOrders();
        push("small", new Uuid(2, 1), Descriptions.withProcessor("p"));
        assertThat(updateAndScrape()).contains(bytes("orders") + bytes("small"));

        push("small", new Uuid(2, 2), Descriptions.withProcessor("a longer name"));
        assertThat(updateAndScrape()).contains(bytes("orders") + bytes("small"));
    }

    @Test
    void the_metric_is_absent_until_a_large_store_is_measured() throws Exception {
        int groups = 300;
        for (int i = 0; i < groups; i++) {
            push("g" + i, new Uuid(1, i), Descriptions.withProcessor("p%03d".formatted(i)));
        }
        assertThat(updateAndScrape()).isEmpty();
        assertThat(updateAndScrape()).contains(groups * bytes("g0"));
    }

    private double bytes(String group) throws Exception {
        return json(groupPath(group)).requiredAt("/description/bytes").doubleValue();
    }

    private Optional<Double> updateAndScrape() {
        model.applications().sizes().update();
        return scrape();
    }

    private Optional<Double> scrape() {
        Metrics metrics = new Metrics();
        metrics.add(new GroupCatalogMetrics(
                model.applications().groups(), model.applications().sizes()));
        return metrics.scrape()
                .lines()
                .filter(line -> line.startsWith(SERIES))
                .map(line -> Double.valueOf(line.substring(SERIES.length())))
                .findFirst();
    }
}
