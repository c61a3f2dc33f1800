package dev.topoxy.it.topics;

import dev.topoxy.testkit.topics.Team;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A share group of one consumer, which collects the values of a topic. */
final class ShareGroup implements Team, AutoCloseable {

    private final String id;
    private final Admin admin;
    private final Set<String> values = ConcurrentHashMap.newKeySet();
    private final Thread consumer;
    private volatile boolean isClosed;

    ShareGroup(String id, String topic, String bootstrap, Admin admin) {
        this.id = id;
        this.admin = admin;
        consumer = new Thread(() -> consume(topic, bootstrap), id);
        consumer.start();
    }

    private void consume(String topic, String bootstrap) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", id);
        try (var client = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            client.subscribe(List.of(topic));
            while (!isClosed) {
                client.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            }
        }
    }

    Set<String> values() {
        return values;
    }

    String resetPolicy() throws ExecutionException, InterruptedException {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, id);
        Config settings = admin.describeConfigs(List.of(group)).all().get().get(group);
        return Objects.requireNonNull(settings).get("share.auto.offset.reset").value();
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public boolean holds(String condition, String statement) throws ExecutionException, InterruptedException {
        return condition.equals("earliest")
                ? resetPolicy().equals("earliest")
                : Set.of("stateless", "any_order", "late_records").contains(condition);
    }

    @Override
    public void edit(List<String> code) {
        throw new AssertionError("A share consumer does not start with " + code);
    }

    @Override
    public Path writeDescription() {
        throw new AssertionError("A share group has no topology");
    }

    @Override
    public boolean restart() {
        throw new AssertionError("A share group needs no restart");
    }

    @Override
    public void resume() {}

    @Override
    public boolean reads(String topic, int partition) throws ExecutionException, InterruptedException {
        return admin.describeShareGroups(List.of(id)).all().get().values().stream()
                .flatMap(group -> group.members().stream())
                .anyMatch(
                        member -> member.assignment().topicPartitions().contains(new TopicPartition(topic, partition)));
    }

    @Override
    public Map<TopicPartition, Long> committedOffsets(Admin client) throws ExecutionException, InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        client.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(id)
                .get()
                .forEach((partition, info) -> offsets.put(partition, info == null ? 0 : info.startOffset()));
        return offsets;
    }

    @Override
    public void close() throws InterruptedException {
        isClosed = true;
        consumer.join();
    }
}
