package dev.topoxy.filters.topology;

import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescription;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;

/**
 * A topology description that is already encoded for a StreamsGroupDescribe response. The encoded form needs a tenth of
 * the heap that the decoded objects need. The inherited fields are empty, so this object can be serialized into a
 * response, but its getters return nothing useful.
 */
public final class SerializedDescription extends TopologyDescription {

    private final byte[] bytes;
    private final Set<String> topics;

    private SerializedDescription(byte[] bytes, Set<String> topics) {
        this.bytes = bytes;
        this.topics = topics;
    }

    /**
     * Serializes a description that a plugin returned.
     *
     * @param version version of the describe response
     * @param keepTopics whether {@link #topics} will be used
     * @throws RuntimeException if the protocol does not support a value
     */
    public static SerializedDescription of(StreamsGroupTopologyDescription stored, short version, boolean keepTopics) {
        if (version != DescriptionCodec.DESCRIBE_VERSION) {
            throw new IllegalArgumentException("Cannot serialize a topology description in version " + version);
        }
        return new SerializedDescription(
                DescriptionCodec.encode(stored), keepTopics ? TopologyNames.allTopics(stored) : Set.of());
    }

    /** Returns the topics that the application reads or writes. */
    public Set<String> topics() {
        return topics;
    }

    @Override
    public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        size.addBytes(bytes.length);
    }

    @Override
    public void write(Writable writable, ObjectSerializationCache cache, short version) {
        writable.writeByteArray(bytes);
    }
}
