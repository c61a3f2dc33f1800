package dev.topoxy.testkit.attack;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;

/** Sends requests whose client id claims to be longer than the request. */
final class OverlongClientIds implements Attack {

    private static final int REQUESTS = 200;
    private static final int HEADER_BYTES = 10;

    @Override
    public String name() {
        return "overlong-client-ids";
    }

    @Override
    public void run(Round round) {
        for (int length = 1; length <= REQUESTS; length++) {
            byte[] request = request((short) length);
            try (Crowd one = round.connect(1)) {
                one.each(client -> client.sendBytes(request)).each(client -> client.readFrame());
            }
        }
    }

    private static byte[] request(short clientIdLength) {
        return ByteBuffer.allocate(Integer.BYTES + HEADER_BYTES)
                .putInt(HEADER_BYTES)
                .putShort(ApiKeys.SASL_HANDSHAKE.id)
                .putShort((short) 1)
                .putInt(1)
                .putShort(clientIdLength)
                .array();
    }
}
