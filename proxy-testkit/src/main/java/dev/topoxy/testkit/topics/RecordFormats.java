package dev.topoxy.testkit.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.serialization.Serdes.WrapperSerde;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.kstream.TimeWindowedDeserializer;
import org.apache.kafka.streams.kstream.TimeWindowedSerializer;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.TimeWindow;

/** The bytes and the partitions that some {@link Trait}s give to records. In the application, keys and values stay strings. */
public final class RecordFormats {

    private static final TimeWindow WINDOW = new TimeWindow(60_000, 120_000);
    private static final TimeWindowedSerializer<String> WINDOWED = new TimeWindowedSerializer<>(new StringSerializer());

    private RecordFormats() {}

    /** Returns a key as the producers write it. */
    static byte[] keyBytes(Shape shape, String key) {
        if (shape.has(Trait.WINDOWED_KEYS)) {
            return windowed(key);
        }
        return (shape.has(Trait.RESERIALIZED_KEYS) ? "{\"id\": \"" + key + "\"}" : key).getBytes(UTF_8);
    }

    private static byte[] windowed(String key) {
        return WINDOWED.serialize("", new Windowed<>(key, WINDOW));
    }

    /** Returns the partition to which {@code KStream#to} sends a windowed key. */
    static int partitionOfWindowed(String innerKey, int partitions) {
        return Utils.toPositive(Utils.murmur2(innerKey.getBytes(UTF_8))) % partitions;
    }

    /** Reads {@code {"id": "k1"}}, and writes it without the space. */
    public static final class JsonKey extends WrapperSerde<String> {
        public JsonKey() {
            super(
                    (topic, key) -> key == null ? null : ("{\"id\":\"" + key + "\"}").getBytes(UTF_8),
                    (topic, bytes) -> bytes == null ? null : new String(bytes, UTF_8).split("\"", -1)[3]);
        }
    }

    /** All keys have the same window, so the inner key stands for both. */
    public static final class WindowedKey extends WrapperSerde<String> {

        private static final TimeWindowedDeserializer<String> READER =
                new TimeWindowedDeserializer<>(new StringDeserializer(), WINDOW.end() - WINDOW.start());

        public WindowedKey() {
            super(
                    (topic, key) -> key == null ? null : windowed(key),
                    (topic, bytes) -> bytes == null
                            ? null
                            : READER.deserialize(topic, bytes).key());
        }
    }

    /** Drops the spaces that make a record large, so that the application never writes them. */
    public static final class UnpaddedValue extends WrapperSerde<String> {
        public UnpaddedValue() {
            super(new StringSerializer(), (topic, bytes) -> bytes == null ? null : new String(bytes, UTF_8).strip());
        }
    }

    /** Partitions keys as librdkafka does by default. */
    public static final class Crc32Partitioner implements Partitioner {
        @Override
        public int partition(
                String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
            CRC32 checksum = new CRC32();
            checksum.update(Objects.requireNonNullElse(keyBytes, valueBytes));
            return (int) (checksum.getValue() % cluster.partitionCountForTopic(topic));
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }
}
