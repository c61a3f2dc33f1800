package dev.topoxy.monitor.replay;

import dev.topoxy.filters.testkit.ScriptedConnection;
import dev.topoxy.filters.testkit.StubBroker;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * A second application at a proxy: a consumer with {@code read_committed} that has stopped with lag in both partitions
 * of its topic. So the proxy asks the brokers about it in every round.
 *
 * @param time returns the milliseconds since the start of the replay
 */
record Neighbour(Trouble trouble, LongSupplier time) {

    static final long END = 500;

    private static final long COMMITTED = 100;
    private static final String PREFIX = "neighbour-";
    private static final List<Integer> PARTITIONS = List.of(0, 1);

    enum Fault {
        NONE,
        /** The second partition times out, and the rest of its batch is answered. */
        OFFLINE_PARTITION,
        /** The leader responds to no request that names the second partition. */
        HANGING_PARTITION,
        /** The coordinator, which all groups share, responds to no request that names the group. */
        HANGING_COORDINATOR,
        MISSING_ACL,
        /** The broker that only the neighbours need takes {@link Trouble#delay} for each response. */
        SLOW_BROKER,
        /** All brokers do. */
        SLOW_CLUSTER
    }

    /** What happens to the queries about the neighbours of a plan, and from which time on. */
    record Trouble(Fault fault, long from, Duration delay) {

        Trouble(Fault fault, long from) {
            this(fault, from, Duration.ZERO);
        }

        /** Has its own chance, so that the rest of the seed's plan is the same with and without neighbours. */
        static Trouble random(long seed, long length) {
            SplittableRandom random = new SplittableRandom(~seed);
            List<Fault> faults = List.copyOf(EnumSet.range(Fault.OFFLINE_PARTITION, Fault.MISSING_ACL));
            return new Trouble(faults.get(random.nextInt(faults.size())), random.nextLong(length / 2));
        }

        @Override
        public String toString() {
            return Plan.word(fault) + " of a neighbour from " + Plan.seconds(from);
        }
    }

    /** Returns the name of the group and of its topic. Each proxy has its own, so that each must query. */
    static String nameAt(int proxy) {
        return PREFIX + proxy;
    }

    static Map<TopicPartition, Optional<OffsetAndMetadata>> commits(String group) {
        return PARTITIONS.stream()
                .collect(Collectors.toMap(
                        number -> new TopicPartition(group, number),
                        number -> Optional.of(new OffsetAndMetadata(COMMITTED))));
    }

    /** Replaces the answers for the keys of neighbours in a batch, and applies the fault. */
    <K, V> void answer(Answers<K, V> batch, Function<K, V> value) {
        Set<K> all = new HashSet<>(batch.values().keySet());
        all.addAll(batch.errors().keySet());
        List<K> own =
                all.stream().filter(key -> key.toString().startsWith(PREFIX)).toList();
        own.forEach(key -> {
            batch.errors().remove(key);
            batch.values().put(key, value.apply(key));
        });
        List<K> second = own.stream()
                .filter(key -> key instanceof TopicPartition name && name.partition() == 1)
                .toList();
        Fault fault = time.getAsLong() < trouble.from ? Fault.NONE : trouble.fault;
        if (fault == Fault.SLOW_BROKER || fault == Fault.SLOW_CLUSTER) {
            batch.late().addAll(fault == Fault.SLOW_BROKER ? own : all);
        }
        Iterable<K> failing = switch (fault) {
            case NONE, SLOW_BROKER, SLOW_CLUSTER -> List.of();
            case OFFLINE_PARTITION -> second;
            case HANGING_PARTITION -> second.isEmpty() ? List.of() : all;
            case HANGING_COORDINATOR -> own.stream().anyMatch(String.class::isInstance) ? all : List.of();
            case MISSING_ACL -> own;
        };
        for (K key : failing) {
            batch.values().remove(key);
            batch.errors()
                    .put(
                            key,
                            fault == Fault.MISSING_ACL ? new AuthorizationException("denied") : new TimeoutException());
        }
    }

    /** Joins, reads, commits and leaves through a proxy. */
    void runAt(int proxy, ClusterModel model) {
        String name = nameAt(proxy);
        ScriptedConnection connection = new ScriptedConnection(StubBroker.kafka43(), model);
        connection.clientId(name);
        heartbeat(connection, name, 0);
        commit(connection, name);
        fetch(connection, name);
        heartbeat(connection, name, -1);
        connection.disconnect();
    }

    private static void heartbeat(ScriptedConnection connection, String name, int epoch) {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(name)
                .setMemberId(name)
                .setMemberEpoch(epoch)
                .setSubscribedTopicNames(List.of(name));
        connection.relay(request, 1).accept(new ConsumerGroupHeartbeatResponseData().setMemberEpoch(1));
    }

    private static void fetch(ScriptedConnection connection, String topic) {
        var request = new FetchRequestData.FetchTopic().setTopic(topic);
        var response = new FetchResponseData.FetchableTopicResponse().setTopic(topic);
        for (int number : PARTITIONS) {
            request.partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(number)
                            .setFetchOffset(COMMITTED));
            response.partitions()
                    .add(new FetchResponseData.PartitionData()
                            .setPartitionIndex(number)
                            .setHighWatermark(COMMITTED)
                            .setLastStableOffset(COMMITTED)
                            .setRecords(MemoryRecords.EMPTY));
        }
        connection
                .relay(
                        new FetchRequestData()
                                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                                .setTopics(List.of(request)),
                        12)
                .accept(new FetchResponseData().setResponses(List.of(response)));
    }

    private static void commit(ScriptedConnection connection, String name) {
        var request = new OffsetCommitRequestTopic().setName(name);
        var response = new OffsetCommitResponseTopic().setName(name);
        for (int number : PARTITIONS) {
            request.partitions()
                    .add(new OffsetCommitRequestPartition()
                            .setPartitionIndex(number)
                            .setCommittedOffset(COMMITTED));
            response.partitions().add(new OffsetCommitResponsePartition().setPartitionIndex(number));
        }
        connection
                .relay(
                        new OffsetCommitRequestData()
                                .setGroupId(name)
                                .setMemberId(name)
                                .setTopics(List.of(request)),
                        8)
                .accept(new OffsetCommitResponseData().setTopics(List.of(response)));
    }
}
