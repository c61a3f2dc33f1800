package dev.topoxy.filters.group.classic;

import dev.topoxy.filters.group.GroupKind;
import dev.topoxy.filters.group.MemberEvent.Profile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The decoded subscription that one member of a classic group sends in JoinGroup.
 *
 * @param topics the subscribed topics, sorted
 * @param ownsPartitions whether the member keeps partitions during the rebalance; false for consumers with an eager
 *     assignor
 * @param streams the user data that Kafka Streams has added; empty for other consumers and for unknown versions of that
 *     data
 */
public record MemberSubscription(List<String> topics, boolean ownsPartitions, Optional<StreamsData> streams) {

    /** The name of Kafka Streams' assignor. */
    public static final String STREAMS_ASSIGNOR = "stream";

    /**
     * Stands for a subscription that could not be read. It counts as keeping its partitions, so that the member is not
     * reported as having stopped its work.
     */
    public static final MemberSubscription UNKNOWN = new MemberSubscription(List.of(), true, Optional.empty());

    static final int MAX_TOPICS = 5_000;

    private static final int MAX_ENDPOINT_BYTES = 500;
    private static final int FIRST_WITH_ERROR = 9;

    /**
     * The user data of a stream thread.
     *
     * @param endpoint its {@code application.server}
     */
    record StreamsData(String processId, Optional<String> endpoint, boolean requestsShutdown) {}

    /** Returns whether a group with this assignor consists of stream threads or plain consumers. */
    public static GroupKind kind(String assignor) {
        return assignor.equals(STREAMS_ASSIGNOR) ? GroupKind.STREAMS : GroupKind.CONSUMER;
    }

    /**
     * Decodes a {@code ConsumerProtocolSubscription} of any version. Newer versions only append fields, which are
     * ignored.
     */
    public static Optional<MemberSubscription> decode(ByteBuffer bytes, GroupKind kind) {
        return UserDataReader.decode(bytes, in -> {
            int version = in.int16();
            UserDataReader.check(version >= 0);
            Set<String> topics = new TreeSet<>();
            for (int left = in.upTo(MAX_TOPICS); left > 0; left--) {
                topics.add(in.topic());
            }
            ByteBuffer userData = in.next(Math.max(0, in.int32()));
            return new MemberSubscription(
                    List.copyOf(topics),
                    version >= 1 && ownsPartitions(in),
                    kind == GroupKind.STREAMS
                            ? UserDataReader.decode(userData, MemberSubscription::streams)
                            : Optional.empty());
        });
    }

    private static boolean ownsPartitions(UserDataReader in) {
        for (int left = in.int32(); left > 0; left--) {
            in.skip(in.int16());
            if (in.int32() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Decodes a {@code SubscriptionInfo}. */
    private static StreamsData streams(UserDataReader in) {
        int version = in.streamsVersion();
        UUID process = new UUID(in.int64(), in.int64());
        String endpoint = in.text(in.upTo(MAX_ENDPOINT_BYTES));
        boolean requestsShutdown = false;
        if (version >= FIRST_WITH_ERROR) {
            skipOffsetSums(in, version);
            in.skip(Byte.BYTES);
            requestsShutdown = in.int32() == MemberAssignment.SHUTDOWN_REQUESTED;
        }
        return new StreamsData(
                process.toString(), Optional.of(endpoint).filter(text -> !text.isEmpty()), requestsShutdown);
    }

    private static void skipOffsetSums(UserDataReader in, int version) {
        int partitionAndSum = Integer.BYTES + Long.BYTES;
        for (int left = in.count(); left > 0; left--) {
            in.skip(Integer.BYTES);
            if (version >= UserDataReader.NAMED_TOPOLOGIES) {
                in.skip(partitionAndSum);
                in.skip(Math.max(0, in.int16()));
            } else {
                in.skip((long) in.count() * partitionAndSum);
            }
        }
    }

    public Profile profile(Optional<String> instanceId) {
        return new Profile(
                streams.map(StreamsData::processId), instanceId, streams.flatMap(StreamsData::endpoint), topics);
    }

    public boolean requestsShutdown() {
        return streams.filter(StreamsData::requestsShutdown).isPresent();
    }
}
