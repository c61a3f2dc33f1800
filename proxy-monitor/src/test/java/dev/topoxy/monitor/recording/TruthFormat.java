package dev.topoxy.monitor.recording;

import dev.topoxy.monitor.recording.Truth.Log;
import dev.topoxy.monitor.recording.Truth.Topic;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;

/** The bytes of a {@link Truth}, without its time. Maps are sorted, so that similar truths have similar bytes. */
final class TruthFormat {

    private interface EntryWriter<K, V> {
        void write(K key, V value) throws IOException;
    }

    private interface EntryReader<K, V> {
        Map.Entry<K, V> read() throws IOException;
    }

    private TruthFormat() {}

    static byte[] write(Truth truth) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(truth.brokers().size());
        for (int broker : new TreeSet<>(truth.brokers())) {
            out.writeInt(broker);
        }
        writeMap(out, truth.topics(), (name, topic) -> {
            out.writeUTF(name);
            out.writeUTF(topic.id().toString());
            out.writeInt(topic.partitions());
        });
        writeMap(out, truth.logs(), (partition, log) -> {
            writePartition(out, partition);
            out.writeLong(log.start());
            out.writeLong(log.lastStable());
            out.writeLong(log.end());
        });
        out.writeBoolean(truth.commits().isPresent());
        writeMap(out, truth.commits().orElse(Map.of()), (partition, commit) -> {
            writePartition(out, partition);
            out.writeLong(commit.offset());
            out.writeUTF(commit.metadata());
        });
        writeMap(out, truth.descriptions(), (api, response) -> {
            byte[] body = Utils.toArray(
                    MessageUtil.toByteBufferAccessor(response, version(api)).buffer());
            out.writeShort(api.id);
            out.writeInt(body.length);
            out.write(body);
        });
        writeMap(out, truth.transactions(), (partition, id) -> {
            writePartition(out, partition);
            out.writeUTF(id);
        });
        return bytes.toByteArray();
    }

    static Truth read(long at, byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        Set<Integer> brokers = new TreeSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            brokers.add(in.readInt());
        }
        Map<String, Topic> topics =
                readMap(in, () -> Map.entry(in.readUTF(), new Topic(Uuid.fromString(in.readUTF()), in.readInt())));
        Map<TopicPartition, Log> logs =
                readMap(in, () -> Map.entry(readPartition(in), new Log(in.readLong(), in.readLong(), in.readLong())));
        boolean hasCommits = in.readBoolean();
        Map<TopicPartition, OffsetAndMetadata> commits =
                readMap(in, () -> Map.entry(readPartition(in), new OffsetAndMetadata(in.readLong(), in.readUTF())));
        Map<ApiKeys, ApiMessage> descriptions = readMap(in, () -> {
            ApiKeys api = ApiKeys.forId(in.readShort());
            ApiMessage response = api.messageType.newResponse();
            response.read(new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(in.readInt()))), version(api));
            return Map.entry(api, response);
        });
        Map<TopicPartition, String> transactions = readMap(in, () -> Map.entry(readPartition(in), in.readUTF()));
        return new Truth(
                at,
                Collections.unmodifiableSet(brokers),
                topics,
                logs,
                hasCommits ? Optional.of(commits) : Optional.empty(),
                descriptions,
                transactions);
    }

    private static short version(ApiKeys api) {
        return Objects.requireNonNull(Truth.DESCRIBE_VERSIONS.get(api));
    }

    private static <K, V> void writeMap(DataOutputStream out, Map<K, V> map, EntryWriter<K, V> writer)
            throws IOException {
        List<Map.Entry<K, V>> entries = map.entrySet().stream()
                .sorted(Comparator.comparing(entry -> String.valueOf(entry.getKey())))
                .toList();
        out.writeInt(entries.size());
        for (Map.Entry<K, V> entry : entries) {
            writer.write(entry.getKey(), entry.getValue());
        }
    }

    private static <K, V> Map<K, V> readMap(DataInputStream in, EntryReader<K, V> reader) throws IOException {
        Map<K, V> map = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            Map.Entry<K, V> entry = reader.read();
            map.put(entry.getKey(), entry.getValue());
        }
        return Collections.unmodifiableMap(map);
    }

    private static void writePartition(DataOutputStream out, TopicPartition partition) throws IOException {
        out.writeUTF(partition.topic());
        out.writeInt(partition.partition());
    }

    private static TopicPartition readPartition(DataInputStream in) throws IOException {
        return new TopicPartition(in.readUTF(), in.readInt());
    }
}
