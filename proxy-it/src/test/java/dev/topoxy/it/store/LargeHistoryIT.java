package dev.topoxy.it.store;

import static dev.topoxy.testkit.proxy.StoreUnderTest.patient;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.StoreUnderTest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The first release created topics for records of 8 MB, and did not limit the size of a history. */
class LargeHistoryIT {

    private static final String TOPIC = "store-large-history";

    private final String bootstrap = SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap();

    private static StreamsGroupTopologyDescription large(int number) {
        return Descriptions.withProcessor(Integer.toString(number).repeat(400_000));
    }

    @Test
    void a_record_above_the_default_size_is_served_whole_and_can_be_continued() throws Exception {
        try (StoreUnderTest creating = StoreUnderTest.open(bootstrap, TOPIC, patient("max.message.bytes", "8388608"))) {
            Awaitility.await().until(creating::isLoaded);
        }
        Instant now = Instant.now();
        List<DescriptionVersion> versions = IntStream.range(0, 9)
                .mapToObj(i ->
                        DescriptionVersion.pushed(StoreUnderTest.CLIENT, new Uuid(1, i), large(i), now.minusSeconds(i)))
                .toList();
        byte[] json = GroupDocumentJson.write(new GroupDocument("g", now, versions));
        assertThat(json).hasSizeGreaterThan(7_000_000);
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "max.request.size", 8 << 20);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, "topology:g", json)).get(30, TimeUnit.SECONDS);
        }
        List<String> digests = versions.stream().map(DescriptionVersion::digest).toList();

        try (StoreUnderTest store = StoreUnderTest.open(HeapShare.ofBytes(4 << 20), bootstrap, TOPIC, patient())) {
            Awaitility.await().until(store::isLoaded);
            assertThat(store.history("g")).isEqualTo(digests);

            store.push("g", new Uuid(2, 2), large(9));

            assertThat(store.history("g").subList(1, 9)).isEqualTo(digests.subList(0, 8));
        }
    }
}
