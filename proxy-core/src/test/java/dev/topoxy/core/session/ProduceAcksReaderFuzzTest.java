package dev.topoxy.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.testkit.SplitPositions;
import dev.topoxy.core.wire.MalformedFrameException;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Timeout;

/**
 * Compares the acks with those that a broker would read. If they differed, the proxy might wait for a response that
 * never arrives.
 */
class ProduceAcksReaderFuzzTest {

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void acks_are_read_like_in_a_broker(FuzzedDataProvider data) {
        short version = (short) data.consumeInt(ApiKeys.PRODUCE.oldestVersion(), ApiKeys.PRODUCE.latestVersion());
        int correlationId = data.consumeInt();
        int[] cuts = SplitPositions.cuts(data, 12, 1);
        byte[] rest = data.consumeRemainingAsBytes();
        byte[] frame = ByteBuffer.allocate(12 + rest.length)
                .putInt(8 + rest.length)
                .putShort(ApiKeys.PRODUCE.id)
                .putShort(version)
                .putInt(correlationId)
                .put(rest)
                .array();

        Optional<Short> peeked;
        try {
            peeked = peek(new ProduceAcksReader(version, frame.length - Integer.BYTES), frame, cuts);
        } catch (MalformedFrameException e) {
            // The frame was rejected. A broker reads a negative length as null, but no client sends such a length.
            return;
        }
        acksByKafka(frame, version).ifPresent(acks -> assertThat(peeked).contains(acks));
    }

    private static Optional<Short> peek(ProduceAcksReader peek, byte[] frame, int[] cuts) {
        int from = 0;
        for (int piece = 0; piece <= cuts.length; piece++) {
            int to = piece < cuts.length ? cuts[piece] : frame.length;
            if (peek.advance(Unpooled.wrappedBuffer(frame, from, to - from))) {
                return Optional.of(peek.acks());
            }
            from = to;
        }
        return Optional.empty();
    }

    private static Optional<Short> acksByKafka(byte[] frame, short version) {
        ByteBufferAccessor bytes = new ByteBufferAccessor(ByteBuffer.wrap(frame, 4, frame.length - 4));
        try {
            new RequestHeaderData().read(bytes, ApiKeys.PRODUCE.requestHeaderVersion(version));
            return Optional.of(new ProduceRequestData(bytes, version).acks());
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }
}
