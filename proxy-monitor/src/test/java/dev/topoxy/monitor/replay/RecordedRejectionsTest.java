package dev.topoxy.monitor.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.ErrorText;
import dev.topoxy.monitor.observe.traffic.RejectedClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that never become members. Some of them only ask once. */
@Tag("long")
class RecordedRejectionsTest {

    private static final long LAST_MINUTE = 60_000;

    @ParameterizedTest
    @CsvSource({
        "typo-rdkafka, rdkafka, Topic ni.typo-rdkafka does not exist",
        "typo-second-topic, rdkafka, Topic ni.typo-second-topic does not exist",
        "typo-kafkajs, kafkajs, Topic ni.typo-kafkajs does not exist",
        "endpoint-missing-input, endpoint-missing-input-.*, Input topic returns.endpoint-missing-input does not exist",
        "js-to-rdkafka, rdkafka, Group js-to-rdkafka is in use with another protocol",
        "python-session, kafka-python-2.0.2, The brokers reject the session timeout",
        "rdkafka-group-denied, rdkafka, User alice may not use group rdkafka-group-denied",
    })
    void the_client_stays_listed_with_the_reason(String recording, String clientId, String title) {
        Tape tape = Tape.named(recording);
        List<List<RejectedClient>> lists = new ArrayList<>();

        Replay.play(tape, Plan.asRecorded(tape), shown -> {
            if (shown.at() > tape.recording().length() - LAST_MINUTE) {
                lists.add(shown.proxy().applications().rejectedClients());
            }
        });

        assertThat(lists)
                .isNotEmpty()
                .allSatisfy(list -> assertThat(list).singleElement().satisfies(client -> {
                    assertThat(client.clientId()).matches(clientId);
                    assertThat(ErrorText.of(client).title()).isEqualTo(title);
                }));
    }
}
