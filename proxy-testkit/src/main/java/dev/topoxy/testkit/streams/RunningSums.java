package dev.topoxy.testkit.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LONG;

import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.client.NumberedReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * An exactly-once application that reads numbers and writes the sum of all previous numbers to the same partition. A
 * lost, duplicate or reordered number changes all sums after it.
 */
public final class RunningSums {

    private static final String STORE = "sums";

    private RunningSums() {}

    public static StreamsApp start(String bootstrap, String id, String from, String to) {
        return StreamsApp.start(setup(bootstrap, id, from, to));
    }

    public static StreamsApp.Setup setup(String bootstrap, String id, String from, String to) {
        return StreamsApp.Setup.of(bootstrap, id)
                .withTopics(new Topologies.Topics(from, to, from))
                .withTopology(RunningSums::topology)
                .withSetting(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2)
                .withSetting(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "0")
                .withSetting("reconnect.backoff.max.ms", "500");
    }

    /**
     * Waits for the sums of {@code 0 ... count-1} in a partition, and checks that there are no other records.
     *
     * @param apps instances of the application, which must not fail
     */
    public static void assertComplete(String bootstrap, List<StreamsApp> apps, String topic, int partition, int count) {
        await(apps)
                .untilAsserted(() -> assertThat(NumberedReader.read(bootstrap, topic, partition, new LongDeserializer())
                                .size())
                        .as("sums in partition %d, with instances in state %s", partition, states(apps))
                        .isGreaterThanOrEqualTo(count));
        assertThat(NumberedReader.read(bootstrap, topic, partition, new LongDeserializer()))
                .isEqualTo(of(count));
    }

    /** Waits until the application has committed at least these offsets. */
    public static void awaitCommitted(
            Admin admin, List<StreamsApp> apps, Map<TopicPartition, ListOffsetsResultInfo> offsets) {
        String group = apps.get(0).setup().applicationId();
        await(apps).ignoreExceptionsInstanceOf(ExecutionException.class).untilAsserted(() -> {
            Map<TopicPartition, OffsetAndMetadata> committed = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertThat(offsets)
                    .as("committed %s, with instances in state %s", committed, states(apps))
                    .allSatisfy((partition, end) -> assertThat(committed.get(partition))
                            .isNotNull()
                            .extracting(OffsetAndMetadata::offset, LONG)
                            .isGreaterThanOrEqualTo(end.offset()));
        });
    }

    /** Stops waiting when an instance of the application fails. */
    private static ConditionFactory await(List<StreamsApp> apps) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .failFast(() -> assertThat(apps)
                        .allSatisfy(app -> assertThat(app.failure()).isEmpty()));
    }

    private static List<KafkaStreams.State> states(List<StreamsApp> apps) {
        return apps.stream().map(app -> app.streams().state()).toList();
    }

    private static List<Long> of(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> (long) number * (number + 1) / 2)
                .toList();
    }

    @SuppressWarnings("removal") // there is no other way to set a partitioner yet
    private static Topology topology(Topologies.Topics topics) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(STORE), Serdes.Integer(), Serdes.Long()));
        builder.stream(topics.orders(), Consumed.with(Serdes.Void(), Serdes.Integer()))
                .process(Adder::new, STORE)
                .to(
                        topics.totals(),
                        Produced.with(
                                Serdes.Integer(),
                                Serdes.Long(),
                                (topic, partition, sum, partitions) -> Optional.of(Set.of(partition))));
        return builder.build();
    }

    private static final class Adder extends ContextualProcessor<Void, Integer, Integer, Long> {

        @Override
        public void process(Record<Void, Integer> number) {
            KeyValueStore<Integer, Long> sums = context().getStateStore(STORE);
            int partition = context().recordMetadata().orElseThrow().partition();
            long sum = Objects.requireNonNullElse(sums.get(partition), 0L) + number.value();
            sums.put(partition, sum);
            context().forward(new Record<>(partition, sum, number.timestamp()));
        }
    }
}
