package dev.topoxy.filters.group.classic;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent.Status;
import dev.topoxy.filters.group.MemberEvent.Work;
import dev.topoxy.filters.group.Partitions;
import dev.topoxy.filters.group.Tasks;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The decoded assignment that one member of a classic group gets in SyncGroup: its partitions and, for a stream thread,
 * its tasks.
 *
 * @param partitions the partitions, sorted by topic and number
 * @param streams the user data that Kafka Streams has added; empty for other consumers and for unknown versions of that
 *     data
 */
public record MemberAssignment(List<TopicPartition> partitions, Optional<StreamsData> streams) {

    /**
     * The size of the error code and the time of the next rebalance, with which an assignment of Kafka Streams ends.
     */
    public static final int TAIL_BYTES = Integer.BYTES + Long.BYTES;

    static final int SHUTDOWN_REQUESTED = 4;

    private static final int SOURCE_TOPIC_MISSING = 1;
    private static final int MAX_PARTITIONS = 10_000;
    private static final int MAX_TOPOLOGY_NAME_CHARS = 100;

    /**
     * Any later rebalance time means that no rebalance is scheduled. Kafka Streams sends {@code Long.MAX_VALUE} for
     * that.
     */
    private static final long LAST_TIME = Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();

    /**
     * The user data for a stream thread.
     *
     * @param active the task of each of the partitions
     * @param nextRebalance when the member has to start a rebalance, in epoch milliseconds; 0 means at once
     */
    record StreamsData(List<String> active, List<String> standby, int errorCode, long nextRebalance) {}

    /**
     * Decodes a {@code ConsumerProtocolAssignment}. The caller may leave out bytes between the tasks and the last
     * {@link #TAIL_BYTES}. That section lists the partitions of all hosts, and makes up most of a large assignment.
     */
    public static Optional<MemberAssignment> decode(ByteBuffer bytes, GroupKind kind) {
        if (!bytes.hasRemaining()) {
            // Some libraries send nothing to a member without partitions.
            return Optional.of(new MemberAssignment(List.of(), Optional.empty()));
        }
        return UserDataReader.decode(bytes, in -> {
            UserDataReader.check(in.int16() >= 0);
            List<TopicPartition> partitions = partitions(in);
            if (kind != GroupKind.STREAMS) {
                return new MemberAssignment(partitions, Optional.empty());
            }
            int length = in.int32();
            ByteBuffer userData = in.next(Math.max(0, Math.min(length, in.remaining())));
            return new MemberAssignment(
                    partitions, UserDataReader.decode(userData, data -> streams(data, partitions.size())));
        });
    }

    private static List<TopicPartition> partitions(UserDataReader in) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (int topics = in.count(); topics > 0; topics--) {
            String topic = in.topic();
            for (int left = in.upTo(MAX_PARTITIONS - partitions.size()); left > 0; left--) {
                partitions.add(new TopicPartition(topic, in.upTo(Integer.MAX_VALUE - 1)));
            }
        }
        partitions.sort(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));
        return partitions;
    }

    /** Decodes an {@code AssignmentInfo}. */
    private static StreamsData streams(UserDataReader in, int partitions) {
        int version = in.streamsVersion();
        UserDataReader.check(in.int32() == partitions);
        List<String> active = new ArrayList<>();
        while (active.size() < partitions) {
            active.add(task(in, version));
        }
        List<String> standby = new ArrayList<>();
        for (int left = in.upTo(MAX_PARTITIONS); left > 0; left--) {
            standby.add(task(in, version));
            for (int inputs = in.count(); inputs > 0; inputs--) {
                in.skip(in.int16());
                in.skip(Integer.BYTES);
            }
        }
        in.skip(in.remaining() - TAIL_BYTES);
        return new StreamsData(active, standby, in.int32(), in.int64());
    }

    /** Reads the id of a task, in the form of {@code TaskId#toString}. */
    private static String task(UserDataReader in, int version) {
        String id = in.upTo(Integer.MAX_VALUE) + "_" + in.upTo(Integer.MAX_VALUE);
        int chars = version >= UserDataReader.NAMED_TOPOLOGIES ? in.upTo(MAX_TOPOLOGY_NAME_CHARS) : 0;
        return chars == 0 ? id : in.next(Character.BYTES * chars).asCharBuffer() + "__" + id;
    }

    public Work work() {
        return new Work(
                streams.map(data -> Tasks.ofIds(data.active, data.standby)), Optional.of(Partitions.of(partitions)));
    }

    /** Returns whether a task is withheld until its old owner has released it, so another rebalance follows at once. */
    public boolean needsHandover() {
        return streams.filter(data -> data.nextRebalance == 0).isPresent();
    }

    public Optional<Instant> nextProbe() {
        return streams.map(StreamsData::nextRebalance)
                .filter(time -> time > 0 && time < LAST_TIME)
                .map(Instant::ofEpochMilli);
    }

    /**
     * Returns the leader's error code as the equivalent statuses of the streams protocol. Returns empty if the
     * assignment has no Kafka Streams data.
     */
    public Optional<List<Status>> statuses() {
        return streams.map(data -> switch (data.errorCode) {
            case 0 -> List.of();
            case SOURCE_TOPIC_MISSING -> List.of(new Status(Status.Kind.MISSING_SOURCE_TOPICS, ""));
            case SHUTDOWN_REQUESTED -> List.of(new Status(Status.Kind.SHUTDOWN_APPLICATION, ""));
            default -> List.of(new Status(Status.Kind.ASSIGNMENT_FAILED, ""));
        });
    }
}
