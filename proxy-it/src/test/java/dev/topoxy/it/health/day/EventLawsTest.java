package dev.topoxy.it.health.day;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A day without faults of Topoxy cannot show that these laws object to anything, so this test invents the entries. */
class EventLawsTest {

    private static final Duration LATER = Duration.ofMinutes(4);

    private final Facts shop = new Facts("shop", List.of("in.shop"), View.Role.GATEWAY);
    private final EventLaws laws = new EventLaws(shop, true);

    @ParameterizedTest
    @CsvSource({
        "joined, '', shop-0 joined.",
        "timed_out, '', shop-0 disappeared.",
        "version, '', Topoxy first saw version 1.",
        "rebalance, topics_changed, ''",
        "repeat, '', ''",
        "error, NOT_COORDINATOR, ''",
        "problem, broker_unavailable, ''",
        "deployment, deployment_waiting, ''"
    })
    void an_entry_is_only_true_at_the_time_of_its_cause(String type, String kind, String title) {
        shop.run(Pipeline.FIRST, "streams");
        shop.begin(Trouble.OUTAGE).end();

        assertThat(laws.isTrue(entry(type, kind, title, Duration.ZERO))).isTrue();
        assertThat(laws.isTrue(entry(type, kind, title, LATER))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "joined, returned, shop-0 came back.",
        "left, '', shop-0 left.",
        "version, '', Version 2 replaced version 1.",
        "version, '', Version 2 was rolled back to version 1.",
        "error, MESSAGE_TOO_LARGE, ''",
        "error, NOT_COORDINATOR, ''",
        "problem, thread_died, ''",
        "reset, '', ''",
        "unheard_of, '', ''"
    })
    void a_start_does_not_explain_other_entries(String type, String kind, String title) {
        shop.run(Pipeline.FIRST, "streams");

        assertThat(laws.isTrue(entry(type, kind, title, Duration.ZERO))).isFalse();
    }

    @Test
    void a_law_that_has_judged_nothing_is_a_mismatch() {
        DayLog log = new DayLog();
        Judgments judgments = new Judgments("shop", log);
        judgments.add(Law.LAG, Instant.now(), true, "");

        judgments.require(Law.forEachViewOf(shop));

        assertThat(String.join("\n", log.mismatches()))
                .contains("complete list")
                .doesNotContain("lag");
    }

    private static JsonNode entry(String type, String kind, String title, Duration fromNow) {
        String time = Instant.now().plus(fromNow).toString();
        return JsonNodeFactory.instance
                .objectNode()
                .put("type", type)
                .put("kind", kind)
                .put("title", title)
                .put("time", time)
                .put("last", time);
    }
}
