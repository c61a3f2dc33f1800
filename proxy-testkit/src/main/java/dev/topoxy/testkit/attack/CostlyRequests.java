package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/**
 * Sends requests that take a hundred times their size when decoded: joins that keep the broker busy, and tokens from
 * clients that disconnect before it is their turn.
 */
final class CostlyRequests implements Attack {

    private static final int REPETITIONS = 5;
    private static final int CLIENTS = 10;
    private static final int TOKEN_BYTES = 100_000;
    private static final String[] TOPICS =
            IntStream.range(0, 1_000).mapToObj(Integer::toString).toArray(String[]::new);

    @Override
    public String name() {
        return "costly-requests";
    }

    @Override
    public void run(Round round) {
        SaslAuthenticateRequestData login = new SaslAuthenticateRequestData().setAuthBytes(new byte[TOKEN_BYTES]);
        for (int i = 0; i < REPETITIONS; i++) {
            try (Crowd patient = round.connect(CLIENTS);
                    Crowd impatient = round.connect(CLIENTS)) {
                patient.each(client -> client.apiVersions(3))
                        .each(client -> client.send(member(client).joinRequest(TOPICS), 1));
                impatient.each(client -> client.send(login, 2)).close();
                patient.each(client -> round.count(client.read()
                                .as(StreamsGroupHeartbeatResponseData.class)
                                .errorCode()))
                        .each(client -> member(client).leave());
            }
        }
    }

    private static RawMember member(RawClient client) {
        return RawMember.of(
                client,
                Attacks.GROUP_PREFIX + "costly",
                "member-" + client.socket().getLocalPort());
    }
}
