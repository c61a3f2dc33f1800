package dev.topoxy.monitor.observe.telemetry;

import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.CodedOutputStream;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/**
 * Overwrites the OpenTelemetry resource attributes that identify a client, such as its group, before the client's
 * metrics are forwarded to a collector. This keeps a client from forging these attributes. Everything else is copied
 * without being decoded, so the memory use does not depend on the size of the metrics.
 *
 * @param attributes values by name; an empty value removes the attribute
 */
record ResourceAttributes(Map<String, String> attributes) {

    /** Both {@code MetricsData.resource_metrics} and {@code ResourceMetrics.resource} have this number. */
    private static final int FIRST_FIELD = 1;

    private static final int TAG = FIRST_FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int MAX_BYTES = 4 * 1024 * 1024;
    private static final int COPIED_BYTES = 4096;

    /** The resources of Java clients have a few short attributes. */
    private static final int MAX_RESOURCE_BYTES = 4096;

    /**
     * Copies a {@code MetricsData} message.
     *
     * @throws IOException if the message is malformed, or if it or the new resources are larger than 4 MB; a part
     *     may already have been copied
     */
    void copy(InputStream metrics, CodedOutputStream out) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(metrics);
        in.setSizeLimit(MAX_BYTES);
        byte[] original = null;
        byte[] replaced = {};
        long written = 0;
        while (!in.isAtEnd()) {
            int outerLimit = in.pushLimit(readLength(in));
            byte[] resource = readResource(in);
            // Clients repeat the same resource for each metric.
            if (!Arrays.equals(resource, original)) {
                original = resource;
                replaced = withAttributes(resource);
            }
            written += replaced.length;
            if (written > MAX_BYTES) {
                throw new StreamCorruptedException("the metrics have too many resources");
            }
            out.writeUInt32NoTag(TAG);
            out.writeUInt32NoTag(
                    CodedOutputStream.computeByteArraySize(FIRST_FIELD, replaced) + in.getBytesUntilLimit());
            out.writeByteArray(FIRST_FIELD, replaced);
            while (in.getBytesUntilLimit() > 0) {
                copyField(in, out);
            }
            in.popLimit(outerLimit);
        }
    }

    private static byte[] readResource(CodedInputStream in) throws IOException {
        int length = readLength(in);
        if (length > MAX_RESOURCE_BYTES) {
            throw new StreamCorruptedException("a resource is too large");
        }
        return in.readRawBytes(length);
    }

    private byte[] withAttributes(byte[] original) throws IOException {
        Resource.Builder resource = Resource.newBuilder();
        Resource.parseFrom(original).getAttributesList().stream()
                .filter(attribute -> !attributes.containsKey(attribute.getKey()))
                .forEach(resource::addAttributes);
        attributes.forEach((name, value) -> {
            if (!value.isEmpty()) {
                resource.addAttributes(KeyValue.newBuilder()
                        .setKey(name)
                        .setValue(AnyValue.newBuilder().setStringValue(value)));
            }
        });
        return resource.build().toByteArray();
    }

    private static int readLength(CodedInputStream in) throws IOException {
        int tag = in.readTag();
        int length = in.readRawVarint32();
        if (tag != TAG || length < 0) {
            throw new StreamCorruptedException("the metrics do not begin with a resource");
        }
        return length;
    }

    /**
     * Copies a field that follows the resource. Rejects a second resource, because a collector would merge it with the
     * first. Also rejects a tag or length that is encoded with more bytes than necessary. Its copy would be shorter, so
     * the message length that has already been written would be wrong.
     */
    private static void copyField(CodedInputStream in, CodedOutputStream out) throws IOException {
        int start = in.getTotalBytesRead();
        int tag = in.readTag();
        int bytes = in.readRawVarint32();
        boolean isPadded = in.getTotalBytesRead() - start
                != CodedOutputStream.computeUInt32SizeNoTag(tag) + CodedOutputStream.computeUInt32SizeNoTag(bytes);
        boolean hasLength = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED && bytes >= 0;
        if (tag == TAG || isPadded || !hasLength) {
            throw new StreamCorruptedException("a resource is followed by an invalid field");
        }
        out.writeUInt32NoTag(tag);
        out.writeUInt32NoTag(bytes);
        for (int left = bytes; left > 0; left -= COPIED_BYTES) {
            out.writeRawBytes(in.readRawBytes(Math.min(left, COPIED_BYTES)));
        }
    }
}
