package dev.topoxy.core.address;

import dev.topoxy.core.wire.MessageLayout;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Describes the encoding of the responses that end with a list of broker addresses ({@code NodeEndpoints}), so that a
 * rewriter can skip to that list. Each layout lists the fields of a response, starting after the correlation id. The
 * comments contain the field names from Kafka's message schemas.
 */
final class NodeEndpointsLayouts {

    private static final int INT16 = 2;
    private static final int INT32 = 4;
    private static final int INT64 = 8;
    private static final int UUID = 16;

    private static final short PRODUCE_WITH_ENDPOINTS = 10;
    private static final short PRODUCE_WITH_TOPIC_IDS = 13;
    private static final short FETCH_WITH_ENDPOINTS = 16;
    private static final short SHARE_ACKNOWLEDGE_WITH_LOCK_TIMEOUT = 2;

    private static final MessageLayout FETCH = MessageLayout.of(response -> response.tags() // header
            .skip(INT32 + INT16 + INT32) // ThrottleTimeMs, ErrorCode, SessionId
            .compactArray(topic -> topic.skip(UUID)
                    .compactArray(partition -> partition
                            .skip(INT32 + INT16) // PartitionIndex, ErrorCode
                            .skip(INT64 + INT64 + INT64) // HighWatermark, LastStableOffset, LogStartOffset
                            .compactArray(aborted -> aborted.skip(INT64 + INT64).tags())
                            .skip(INT32) // PreferredReadReplica
                            .compact() // Records
                            .tags())
                    .tags())
            .markedTags());

    private static final MessageLayout PRODUCE_BY_NAME = produce(MessageLayout.Builder::compact);
    private static final MessageLayout PRODUCE_BY_ID = produce(topic -> topic.skip(UUID));

    private static final MessageLayout SHARE_FETCH = MessageLayout.of(response -> response.tags() // header
            .skip(INT32 + INT16) // ThrottleTimeMs, ErrorCode
            .compact() // ErrorMessage
            .skip(INT32) // AcquisitionLockTimeoutMs
            .compactArray(topic -> topic.skip(UUID)
                    .compactArray(partition -> partition
                            .skip(INT32 + INT16) // PartitionIndex, ErrorCode
                            .compact() // ErrorMessage
                            .skip(INT16) // AcknowledgeErrorCode
                            .compact() // AcknowledgeErrorMessage
                            .skip(INT32 + INT32) // CurrentLeader
                            .tags()
                            .compact() // Records
                            .compactArray(acquired ->
                                    acquired.skip(INT64 + INT64 + INT16).tags())
                            .tags())
                    .tags())
            .markByte());

    private static final MessageLayout SHARE_ACKNOWLEDGE_1 = shareAcknowledge(0);
    private static final MessageLayout SHARE_ACKNOWLEDGE_2 = shareAcknowledge(INT32);

    private NodeEndpointsLayouts() {}

    /** Returns the layout of a response. Empty if the version contains no endpoints. */
    static Optional<MessageLayout> of(ApiKeys api, short version) {
        return switch (api) {
            case PRODUCE ->
                version < PRODUCE_WITH_ENDPOINTS
                        ? Optional.empty()
                        : Optional.of(version < PRODUCE_WITH_TOPIC_IDS ? PRODUCE_BY_NAME : PRODUCE_BY_ID);
            case FETCH -> version < FETCH_WITH_ENDPOINTS ? Optional.empty() : Optional.of(FETCH);
            case SHARE_FETCH -> Optional.of(SHARE_FETCH);
            case SHARE_ACKNOWLEDGE ->
                Optional.of(version < SHARE_ACKNOWLEDGE_WITH_LOCK_TIMEOUT ? SHARE_ACKNOWLEDGE_1 : SHARE_ACKNOWLEDGE_2);
            default -> Optional.empty();
        };
    }

    static NodeEndpointsRewriter.Place place(ApiKeys api) {
        return api == ApiKeys.PRODUCE || api == ApiKeys.FETCH
                ? NodeEndpointsRewriter.Place.TAG
                : NodeEndpointsRewriter.Place.FIELD;
    }

    private static MessageLayout produce(Consumer<MessageLayout.Builder> topicKey) {
        return MessageLayout.of(response -> response.tags() // header
                .compactArray(topic -> {
                    topicKey.accept(topic);
                    topic.compactArray(partition -> partition
                                    .skip(INT32 + INT16) // Index, ErrorCode
                                    .skip(INT64 + INT64 + INT64) // BaseOffset, LogAppendTimeMs, LogStartOffset
                                    .compactArray(
                                            error -> error.skip(INT32).compact().tags()) // RecordErrors
                                    .compact() // ErrorMessage
                                    .tags())
                            .tags();
                })
                .skip(INT32) // ThrottleTimeMs
                .markedTags());
    }

    private static MessageLayout shareAcknowledge(int lockTimeoutBytes) {
        return MessageLayout.of(response -> response.tags() // header
                .skip(INT32 + INT16) // ThrottleTimeMs, ErrorCode
                .compact() // ErrorMessage
                .skip(lockTimeoutBytes) // AcquisitionLockTimeoutMs
                .compactArray(topic -> topic.skip(UUID)
                        .compactArray(partition -> partition
                                .skip(INT32 + INT16) // PartitionIndex, ErrorCode
                                .compact() // ErrorMessage
                                .skip(INT32 + INT32) // CurrentLeader
                                .tags()
                                .tags())
                        .tags())
                .markByte());
    }
}
