package dev.topoxy.core.limit;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.testkit.AllocationMeter;
import dev.topoxy.core.wire.MalformedFrameException;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Timeout;

/** Decodes random requests. The decoded request must not use more heap than the budget reserves for it. */
class DecodeBudgetFuzzTest {

    private static final ApiKeys[] DECODED_APIS = {
        ApiKeys.API_VERSIONS,
        ApiKeys.SASL_HANDSHAKE,
        ApiKeys.SASL_AUTHENTICATE,
        ApiKeys.DELETE_GROUPS,
        ApiKeys.STREAMS_GROUP_HEARTBEAT,
        ApiKeys.STREAMS_GROUP_DESCRIBE,
        ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE
    };

    /** Size of an empty message, plus an exception with its stack trace. */
    private static final int OVERHEAD = 16 * 1024;

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void a_decoded_request_is_not_larger_than_estimated(FuzzedDataProvider data) {
        ApiKeys api = data.pickValue(DECODED_APIS);
        short version = (short) data.consumeInt(api.oldestVersion(), api.latestVersion());
        ByteBuf body = Unpooled.wrappedBuffer(data.consumeRemainingAsBytes());

        AllocationMeter.assertTakesAtMost(
                DecodeBudget.cost(body) + OVERHEAD,
                MalformedFrameException.class,
                () -> Messages.read(api.messageType.newRequest(), body.readerIndex(0), version));
    }
}
