package dev.topoxy.tools.bench;

import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A simulated stream thread. It takes the tasks that the broker assigns, fetches their records, and commits. */
final class WorkingMember implements AutoCloseable {

    /** The time between two calls of {@link #step}, which is Kafka's default for heartbeats. */
    static final Duration STEP = Duration.ofSeconds(5);

    /** Streams commits every 30 seconds by default. */
    private static final int STEPS_PER_COMMIT = 6;

    private static final int MAX_PUSHES = 10;
    private static final int FETCH_VERSION = 17;
    private static final int COMMIT_VERSION = 9;
    private static final int MAX_PARTITION_BYTES = 1024 * 1024;

    private final RawClient client;
    private final RawMember member;
    private final String id;
    private final String topic;
    private final Uuid topicId;
    private final Map<Integer, Long> positions = new HashMap<>();
    private volatile List<Integer> tasks = List.of();
    private int epoch;
    private int steps = ThreadLocalRandom.current().nextInt(STEPS_PER_COMMIT);

    /** Connects and joins the group. Member 0 pushes the description. */
    WorkingMember(String bootstrap, String group, int number, String topic) throws IOException {
        this.topic = topic;
        id = group + "-" + number;
        client = RawClient.connect(bootstrap, id + "-StreamThread-1-consumer");
        topicId = client.call(RequestKind.METADATA.request(topic), RequestKind.METADATA.version)
                .as(MetadataResponseData.class)
                .topics()
                .find(topic)
                .topicId();
        member = RawMember.of(client, group, id);
        accept(member.join(topic));
        // A push can time out while the gateways are cold and the machine is busy.
        boolean hasPushed = number != 0;
        for (int attempt = 1; !hasPushed; attempt++) {
            short error = member.push(topic).errorCode();
            hasPushed = error == 0;
            if (attempt == MAX_PUSHES) {
                check(error);
            }
        }
    }

    /** Returns the number of its tasks. Only this method is thread-safe. */
    int tasks() {
        return tasks.size();
    }

    /** Sends a heartbeat and a fetch, and a commit if one is due. */
    void step() throws IOException {
        accept(member.heartbeat());
        if (!tasks.isEmpty()) {
            fetch();
            if (++steps % STEPS_PER_COMMIT == 0) {
                commit();
            }
        }
    }

    private void accept(StreamsGroupHeartbeatResponseData response) throws IOException {
        check(response.errorCode());
        epoch = response.memberEpoch();
        if (response.activeTasks() == null) {
            return;
        }
        List<Integer> assigned = response.activeTasks().stream()
                .flatMap(ids -> ids.partitions().stream())
                .sorted()
                .toList();
        if (!assigned.equals(tasks)) {
            tasks = assigned;
            positions.keySet().retainAll(assigned);
            assigned.forEach(partition -> positions.putIfAbsent(partition, 0L));
            accept(member.confirm(assigned));
        }
    }

    private void fetch() throws IOException {
        FetchTopic wanted = new FetchTopic().setTopicId(topicId);
        positions.forEach((partition, position) -> wanted.partitions()
                .add(new FetchPartition()
                        .setPartition(partition)
                        .setFetchOffset(position)
                        .setPartitionMaxBytes(MAX_PARTITION_BYTES)));
        FetchResponseData response = client.call(new FetchRequestData().setTopics(List.of(wanted)), FETCH_VERSION)
                .as(FetchResponseData.class);
        for (var partition : response.responses().get(0).partitions()) {
            check(partition.errorCode());
            // The topic is so small that each response reaches its end.
            positions.put(partition.partitionIndex(), partition.highWatermark());
        }
    }

    private void commit() throws IOException {
        OffsetCommitRequestTopic offsets = new OffsetCommitRequestTopic().setName(topic);
        positions.forEach((partition, position) -> offsets.partitions()
                .add(new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(position)));
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(member.group())
                .setMemberId(id)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(offsets));
        OffsetCommitResponseData response = client.call(request, COMMIT_VERSION).as(OffsetCommitResponseData.class);
        response.topics().get(0).partitions().forEach(partition -> check(partition.errorCode()));
    }

    private void check(short errorCode) {
        if (errorCode != 0) {
            throw new IllegalStateException(id + " got the error " + Errors.forCode(errorCode));
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
