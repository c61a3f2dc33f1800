package dev.topoxy.monitor.observe.offset;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.tap.Observers;
import dev.topoxy.filters.testkit.LogLines;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.Test;

class FetchObserverTest {

    /** The Java consumer falls back to names while it lacks the id of one of its topics. */
    @Test
    void a_consumer_may_change_from_topic_names_to_ids_before_its_group_is_known() {
        Simulation world = new Simulation();
        SimulatedConsumer consumer = world.start(0);
        world.restartProxy();

        try (LogLines log = new LogLines(Observers.class)) {
            fetch(consumer, 12, new FetchTopic().setTopic(Simulation.TOPIC));
            fetch(consumer, 13, new FetchTopic().setTopicId(new Uuid(1, 2)));
            fetch(consumer, 13, new FetchTopic().setTopicId(new Uuid(1, 2)));
            assertThat(log.warnings()).isEmpty();
        }
    }

    private static void fetch(SimulatedConsumer consumer, int version, FetchTopic topic) {
        topic.setPartitions(List.of(new FetchPartition().setFetchOffset(5)));
        consumer.exchange(version, new FetchRequestData().setTopics(List.of(topic)), new FetchResponseData());
    }
}
