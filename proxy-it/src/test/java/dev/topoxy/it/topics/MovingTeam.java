package dev.topoxy.it.topics;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.testkit.harness.Proxy;
import dev.topoxy.testkit.harness.StreamsInstance;
import dev.topoxy.testkit.harness.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.awaitility.core.ConditionFactory;

/** The applications, topics and producer of a team that follows docs/move.md. Methods take the names of the guide. */
final class MovingTeam implements AutoCloseable {

    /** Thrown on purpose. The stream thread is replaced, and its open transaction is aborted. */
    static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final TestEnvironment environment;
    final Proxy gateway;
    final Billing billing;
    final String protocol;
    final MoveGuide guide;
    final OrderProducer producer;

    private final Map<String, StreamsInstance> running = new HashMap<>();

    MovingTeam(TestEnvironment environment, Proxy gateway, Path directory, Billing billing, String protocol)
            throws IOException {
        this.environment = environment;
        this.gateway = gateway;
        this.billing = billing;
        this.protocol = protocol;
        String brokers = environment.cluster.bootstrap();
        guide = new MoveGuide(directory.getFileName() + ".", directory, gateway, brokers);
        producer = new OrderProducer(billing, brokers);
    }

    static Topology topology(Consumer<StreamsBuilder> code) {
        StreamsBuilder builder = new StreamsBuilder();
        code.accept(builder);
        return builder.build();
    }

    /** Starts one of the team's applications, with its usual settings and further ones. It restores its state. */
    void deploy(String name, Topology topology, Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(StreamsInstance.STRING_SERDES);
        all.put("application.id", guide.named(name));
        all.put("group.protocol", protocol);
        all.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        all.put("commit.interval.ms", 500);
        // With these two, the results do not depend on the wall clock.
        all.put("statestore.cache.max.bytes", 0);
        all.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
        all.putAll(settings);
        start(name, topology, all);
    }

    /** Starts an application with only these settings, and replaces its running version. */
    void start(String name, Topology topology, Map<String, ?> settings) {
        stop(name);
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", gateway.bootstrap());
        StreamsInstance instance = new StreamsInstance(
                topology,
                all,
                e -> e.getCause() instanceof Crash
                        ? StreamThreadExceptionResponse.REPLACE_THREAD
                        : StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
        running.put(name, instance);
        instance.streams().start();
        patiently("the start of " + name).until(instance::hasReportedRunning);
    }

    void stop(String name) {
        StreamsInstance instance = running.remove(name);
        if (instance != null) {
            // Saves the session timeout.
            instance.streams()
                    .close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                            .withTimeout(Duration.ofMinutes(1)));
            instance.close();
        }
    }

    KafkaStreams streams(String name) {
        return requireNonNull(running.get(name)).streams();
    }

    /** Returns the ids of a group's members, which change with a restart. */
    Set<String> members(String name) throws ExecutionException, InterruptedException {
        String group = guide.named(name);
        Admin admin = environment.admin;
        return protocol.equals("classic")
                ? requireNonNull(admin.describeConsumerGroups(List.of(group))
                                .all()
                                .get()
                                .get(group))
                        .members()
                        .stream()
                        .map(MemberDescription::consumerId)
                        .collect(Collectors.toSet())
                : requireNonNull(admin.describeStreamsGroups(List.of(group))
                                .all()
                                .get()
                                .get(group))
                        .members()
                        .stream()
                        .map(StreamsGroupMemberDescription::memberId)
                        .collect(Collectors.toSet());
    }

    /** Returns all topics with the team's prefix. */
    List<String> topics() throws ExecutionException, InterruptedException {
        String prefix = guide.named("orders").replaceFirst("orders$", "");
        return environment.admin.listTopics().names().get().stream()
                .filter(topic -> topic.startsWith(prefix))
                .toList();
    }

    /** Reads all committed records of a topic. */
    List<ConsumerRecord<String, String>> read(String topic) {
        return read(topic, Map.of());
    }

    /** Reads a topic to its end. With a {@code group.id}, it starts at the group's offsets, and commits. */
    List<ConsumerRecord<String, String>> read(String topic, Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "bootstrap.servers", environment.cluster.bootstrap(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest",
                "fetch.max.wait.ms", "10"));
        all.putAll(settings);
        try (var consumer = new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(guide.named(topic)).stream()
                    .map(info -> new TopicPartition(info.topic(), info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            if (settings.containsKey("group.id")) {
                consumer.commitSync();
            }
            return records;
        }
    }

    Map<String, List<String>> results(String topic) {
        return Billing.byName(read(topic).stream().map(ConsumerRecord::value).toList());
    }

    /** Waits until the readers have got each result exactly once, and in order. The producer must be paused. */
    void awaitExactResults() {
        Map<String, List<String>> expected = billing.expected(producer.sent());
        patiently("exact results")
                .untilAsserted(() -> assertThat(results("invoices")).containsExactlyInAnyOrderEntriesOf(expected));
    }

    /** Lets the producer write at least so many ticks, and keeps it running. */
    void produce(int ticks) throws Exception {
        int end = producer.tick() + ticks;
        producer.resume();
        patiently("tick " + end).until(() -> producer.tick() >= end);
    }

    /** Waits, but not after an application has failed. */
    ConditionFactory patiently(String what) {
        return await(guide.named("billing") + ": " + what)
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .failFast(() -> running.forEach((name, instance) ->
                        assertThat(instance.failure()).as(name).isEmpty()));
    }

    @Override
    public void close() throws IOException {
        producer.close();
        List.copyOf(running.keySet()).forEach(this::stop);
        guide.close();
    }
}
