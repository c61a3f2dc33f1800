package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.testkit.AllocationMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Timeout;

/** Compares decoded random headers with the result of kafka-clients. */
class RequestHeadersFuzzTest {

    private static final ApiKeys[] APIS = ApiKeys.clientApis().toArray(ApiKeys[]::new);

    private static final int TRAILING_BYTES = 100;
    private static final int BYTES_PER_BYTE = 16;
    private static final int CONSTANT_BYTES = 32 * 1024;

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void a_header_is_decoded_like_in_kafka_or_rejected_as_malformed(FuzzedDataProvider data) {
        ApiKeys api = data.pickValue(APIS);
        byte[] bytes = data.consumeRemainingAsBytes();
        if (bytes.length >= 2 * Short.BYTES) {
            ByteBuffer.wrap(bytes).putShort(api.id);
        }
        // The buffer has more bytes after the frame, like a read buffer.
        ByteBuf frame = Unpooled.buffer(bytes.length + TRAILING_BYTES).writeBytes(bytes);
        RequestHeaderData[] read = new RequestHeaderData[1];

        AllocationMeter.assertTakesAtMost(
                (long) BYTES_PER_BYTE * bytes.length + CONSTANT_BYTES,
                MalformedFrameException.class,
                () -> read[0] = Messages.readRequestHeader(api, frame.readerIndex(0)));

        // kafka-clients accepts some headers that are rejected here, but no client sends them.
        readByKafka(api, bytes).filter(expected -> read[0] != null).ifPresent(expected -> {
            assertThat(read[0].toString()).isEqualTo(expected.header().toString());
            assertThat(frame.readerIndex()).isEqualTo(expected.bytes());
        });
    }

    private record Read(RequestHeaderData header, int bytes) {}

    private static Optional<Read> readByKafka(ApiKeys api, byte[] bytes) {
        if (bytes.length < 2 * Short.BYTES) {
            return Optional.empty();
        }
        short version = ByteBuffer.wrap(bytes).getShort(Short.BYTES);
        ByteBuffer from = ByteBuffer.wrap(bytes);
        RequestHeaderData header = new RequestHeaderData();
        try {
            header.read(new ByteBufferAccessor(from), api.requestHeaderVersion(version));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
        header.unknownTaggedFields().clear();
        return Optional.of(new Read(header, from.position()));
    }
}
