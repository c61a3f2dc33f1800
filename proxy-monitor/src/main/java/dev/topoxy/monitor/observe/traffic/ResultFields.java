package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Describes where the responses of one Kafka API have their error codes, for {@link ErrorCodeObserver}. There are up to
 * three levels: the whole request or each group in it, then topics, then partitions. Fields that an API does not have
 * are null. An instance does not change once it is in {@link #ALL}.
 */
public final class ResultFields {
    static final Field COORDINATOR_TYPE = Field.inRequest(ApiKeys.FIND_COORDINATOR, "key_type");

    static final List<ResultFields> ALL = List.of(
            new ResultFields(ApiKeys.FETCH, Operation.READ)
                    .error("error_code", null)
                    .topics("responses", "topic", "topic_id")
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.SHARE_FETCH, Operation.READ)
                    .topics("responses", null, "topic_id")
                    .partitions("partitions", "partition_index", "error_code", "error_message"),
            new ResultFields(ApiKeys.SHARE_FETCH, Operation.COMMIT)
                    .id("group_id")
                    .error("error_code", null)
                    .topics("responses", null, "topic_id")
                    .partitions("partitions", "partition_index", "acknowledge_error_code", null),
            new ResultFields(ApiKeys.SHARE_ACKNOWLEDGE, Operation.COMMIT)
                    .id("group_id")
                    .error("error_code", null)
                    .topics("responses", null, "topic_id")
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.PRODUCE, Operation.WRITE)
                    .transaction("transactional_id")
                    .topics("responses", "name", "topic_id")
                    .partitions("partition_responses", "index", "error_code", "error_message"),
            new ResultFields(ApiKeys.LIST_OFFSETS, Operation.LIST_OFFSETS)
                    .topics("topics", "name", null)
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.METADATA, Operation.DESCRIBE)
                    .also(TopicObserver.ASKED)
                    .topics("topics", "name", null)
                    .topicError(null)
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, Operation.DESCRIBE)
                    .topics("topics", "name", null)
                    .topicError(null),
            new ResultFields(ApiKeys.CREATE_TOPICS, Operation.CREATE)
                    .topics("topics", "name", null)
                    .topicError("error_message"),
            new ResultFields(ApiKeys.DELETE_RECORDS, Operation.PURGE)
                    .topics("topics", "name", null)
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.FIND_COORDINATOR, Operation.FIND_GROUP)
                    .also(COORDINATOR_TYPE)
                    .id("key")
                    .error("error_code", "error_message"),
            new ResultFields(ApiKeys.FIND_COORDINATOR, Operation.FIND_GROUP)
                    .also(COORDINATOR_TYPE)
                    .batch("coordinators", "key")
                    .error("coordinators.error_code", "coordinators.error_message"),
            new ResultFields(ApiKeys.OFFSET_FETCH, Operation.FETCH_OFFSETS)
                    .id("group_id")
                    .error("error_code", null)
                    .topics("topics", "name", null)
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.OFFSET_FETCH, Operation.FETCH_OFFSETS)
                    .batch("groups", "group_id")
                    .error("groups.error_code", null)
                    .topics("groups.topics", "name", "topic_id")
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.OFFSET_COMMIT, Operation.COMMIT)
                    .id("group_id")
                    .topics("topics", "name", "topic_id")
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.TXN_OFFSET_COMMIT, Operation.COMMIT)
                    .id("group_id")
                    .transaction("transactional_id")
                    .topics("topics", "name", "topic_id")
                    .partitions("partitions", "partition_index", "error_code", null),
            new ResultFields(ApiKeys.INIT_PRODUCER_ID, Operation.INIT_PRODUCER)
                    .transaction("transactional_id")
                    .error("error_code", null),
            new ResultFields(ApiKeys.ADD_PARTITIONS_TO_TXN, Operation.EXTEND_TRANSACTION)
                    .transaction("v3_and_below_transactional_id")
                    .topics("results_by_topic_v3_and_below", "name", null)
                    .partitions("results_by_partition", "partition_index", "partition_error_code", null),
            new ResultFields(ApiKeys.ADD_OFFSETS_TO_TXN, Operation.EXTEND_TRANSACTION)
                    .transaction("transactional_id")
                    .error("error_code", null),
            new ResultFields(ApiKeys.END_TXN, Operation.END_TRANSACTION)
                    .transaction("transactional_id")
                    .error("error_code", null));

    final ApiKeys api;
    final Operation operation;
    final Field throttle;

    /** The group id, or the key of a coordinator. */
    @Nullable
    Field id;

    @Nullable
    Field transactionalId;

    /** The array of groups or coordinators, in versions that ask for several at once. */
    @Nullable
    Field batch;

    @Nullable
    Field error;

    @Nullable
    Field topics;

    @Nullable
    Field topicName;

    @Nullable
    Field topicId;

    @Nullable
    Field topicError;

    @Nullable
    Field partitions;

    @Nullable
    Field partition;

    @Nullable
    Field partitionError;

    /** The broker's explanation. Only one level of an API has it. */
    @Nullable
    Field message;

    private final List<Field> fields = new ArrayList<>();
    private FieldSelection selection;
    private String topicsPath = "";

    private ResultFields(ApiKeys api, Operation operation) {
        this.api = api;
        this.operation = operation;
        throttle = Field.inResponse(api, "throttle_time_ms");
        fields.add(throttle);
        selection = FieldSelection.of(fields);
    }

    /** Returns the error codes in the responses of an API, at all levels and in all versions. */
    public static List<Field> errorsOf(ApiKeys api) {
        return ALL.stream()
                .filter(fields -> fields.api == api)
                .flatMap(fields -> Stream.of(fields.error, fields.topicError, fields.partitionError))
                .filter(Objects::nonNull)
                .toList();
    }

    public static List<ApiKeys> apis() {
        return ALL.stream().map(fields -> fields.api).toList();
    }

    FieldSelection selection() {
        return selection;
    }

    private ResultFields id(String path) {
        id = select(Field.inRequest(api, path));
        return this;
    }

    private ResultFields transaction(String path) {
        transactionalId = select(Field.inRequest(api, path));
        return this;
    }

    private ResultFields batch(String path, String idName) {
        batch = inResponse("", path);
        id = inResponse(path + ".", idName);
        return this;
    }

    private ResultFields error(String path, @Nullable String messagePath) {
        error = inResponse("", path);
        message = inResponse("", messagePath);
        return this;
    }

    private ResultFields topics(String path, @Nullable String name, @Nullable String idName) {
        topicsPath = path + ".";
        topics = inResponse("", path);
        topicName = inResponse(topicsPath, name);
        topicId = inResponse(topicsPath, idName);
        return this;
    }

    private ResultFields topicError(@Nullable String messageName) {
        topicError = inResponse(topicsPath, "error_code");
        message = inResponse(topicsPath, messageName);
        return this;
    }

    private ResultFields partitions(String name, String index, String errorName, @Nullable String messageName) {
        String path = topicsPath + name + ".";
        partitions = inResponse(topicsPath, name);
        partition = inResponse(path, index);
        partitionError = inResponse(path, errorName);
        message = inResponse(path, messageName);
        return this;
    }

    private ResultFields also(Field field) {
        select(field);
        return this;
    }

    private @Nullable Field inResponse(String prefix, @Nullable String name) {
        return name == null ? null : select(Field.inResponse(api, prefix + name));
    }

    private Field select(Field field) {
        fields.add(field);
        selection = FieldSelection.of(fields);
        return field;
    }
}
