package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;

/** Sends all but the last byte of large requests. */
final class HalfRequests implements Attack {

    private static final int CLIENTS = 200;

    @Override
    public String name() {
        return "half-requests";
    }

    @Override
    public void run(Round round) {
        byte[] whole = RawClient.frame(
                new StreamsGroupTopologyDescriptionUpdateRequestData()
                        .setGroupId("hostile-half")
                        .setMemberId("member")
                        .setTopologyDescription(LargeGroups.description(new Random())),
                (short) 0,
                1,
                "hostile");
        byte[] half = Arrays.copyOf(whole, whole.length - 1);
        try (Crowd crowd = round.connect(CLIENTS)) {
            crowd.each(client -> {
                        client.sendBytes(half);
                        round.count("sent");
                    })
                    .hold(Duration.ofSeconds(2));
        }
    }
}
