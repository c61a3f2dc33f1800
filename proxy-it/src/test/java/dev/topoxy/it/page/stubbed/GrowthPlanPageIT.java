package dev.topoxy.it.page.stubbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.topoxy.app.cli.Command;
import dev.topoxy.app.cli.CommandException;
import dev.topoxy.filters.coordinator.version.TopologySummaryCache;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.StubbedTopics;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The steps towards more partitions in the panel of a topic. */
class GrowthPlanPageIT extends StubbedPage {

    private final StubbedTopics brokers = new StubbedTopics();

    @Override
    protected StubbedModel.Running startModel(TopologyHistory history, LiveMetrics unused) {
        return new StubbedModel(registry, Clocks.wall(InstantSource.system()))
                .store(history, MAX_DESCRIPTION_BYTES, new TopologySummaryCache(heap.admin(), throttle))
                .brokers(brokers)
                .start();
    }

    @BeforeEach
    void writeTheInput() {
        brokers.ends.put(new TopicPartition("payments", 0), 7L);
        brokers.configs.put("payments", Map.of("cleanup.policy", "delete"));
    }

    private void check() {
        open("main/lineage?node=t:payments", ".topic-change");
        browser.click(".topic-change button[type=submit]");
    }

    @Test
    void the_page_shows_the_steps_of_the_command_and_follows_them() throws Exception {
        String printed = catchThrowableOfType(
                        CommandException.class,
                        () -> Command.named("topic")
                                .orElseThrow()
                                .run(List.of("payments", "--partitions=2", "--admin=http://" + listen), Map.of()))
                .output();

        check();
        awaitText(".growth-steps", "--alter --topic payments --partitions 2");

        browser.screenshot(Path.of("target", "page", "growth-plan.png"));
        assertThat(textsOf(".growth-steps li > p"))
                .hasSizeGreaterThan(5)
                .allSatisfy(text -> assertThat(printed.replace("`", "")).containsIgnoringWhitespaces(text));
        assertThat(textsOf(".growth-steps .chip")).hasSize(printed.split("\\d\\. \\[", -1).length - 1);

        browser.click(".growth-steps input[value=\"shop:earliest\"]");
        awaitText(".growth-steps", "You have confirmed earliest");

        brokers.partitions = 2;
        pass(20);
        awaitText(".growth-steps", "DoneAdd the partitions.");
    }

    @Test
    void the_page_says_so_if_there_is_no_safe_way() {
        brokers.configs.put("payments", Map.of("cleanup.policy", "compact"));

        check();

        awaitText(".details", "There is no safe way");
        assertThat(textsOf(".growth-steps")).isEmpty();
    }
}
