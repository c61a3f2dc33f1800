package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.Exchange;
import dev.topoxy.core.filter.FieldObserver;
import dev.topoxy.core.wire.Field;
import dev.topoxy.core.wire.FieldSelection;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Learns the names, ids and partition counts of topics from the responses of one API. */
record TopicObserver(Fields fields, TopicNames names, ClientAttribution.Link link) implements FieldObserver {
    /** The topics of a Metadata request. A null array asks for all topics. */
    static final Field ASKED = Field.inRequest(ApiKeys.METADATA, "topics");

    /**
     * Where a response describes topics.
     *
     * @param lastPartition the index of each partition, if a topic's partitions may be spread over several responses
     */
    record Fields(
            Field topics,
            Field name,
            Field id,
            Field error,
            Field count,
            @Nullable Field lastPartition,
            FieldSelection selection) {
        static final List<Fields> ALL = List.of(
                of(ApiKeys.METADATA, null), of(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, "topics.partitions.partition_index"));

        private static Fields of(ApiKeys api, @Nullable String indexPath) {
            Field topics = Field.inResponse(api, "topics");
            Field name = Field.inResponse(api, "topics.name");
            Field id = Field.inResponse(api, "topics.topic_id");
            Field error = Field.inResponse(api, "topics.error_code");
            Field count = Field.inResponse(api, "topics.partitions");
            Field index = indexPath == null ? null : Field.inResponse(api, indexPath);
            FieldSelection all = FieldSelection.of(topics, name, id, error, count, index == null ? ASKED : index);
            return new Fields(topics, name, id, error, count, index, all);
        }
    }

    /** Returns whether a request asks for all topics of the cluster. */
    static boolean listsAll(ApiKeys api, Exchange exchange) {
        return api == ApiKeys.METADATA && exchange.number(ASKED) <= 0;
    }

    @Override
    public FieldSelection selection() {
        return fields.selection;
    }

    @Override
    public void elementEnded(Field array, Exchange exchange) {
        if (array != fields.topics || exchange.number(fields.error) != Errors.NONE.code()) {
            return;
        }
        // Ignore a list of all topics, because it would evict the topics in use. The exception is a group member, which
        // lists all topics to match its subscription pattern.
        if (listsAll(apiKey(), exchange) && !link.isMainConsumer()) {
            return;
        }
        long count = exchange.number(fields.count);
        if (count > 0) {
            Uuid id = exchange.uuid(fields.id);
            long partitions = fields.lastPartition == null ? count : exchange.number(fields.lastPartition) + 1;
            names.learn(id, exchange.text(fields.name), (int) partitions);
        }
    }
}
