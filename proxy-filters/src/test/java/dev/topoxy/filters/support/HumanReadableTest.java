package dev.topoxy.filters.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HumanReadableTest {

    @ParameterizedTest
    @CsvSource({
        "PT-0.02S, 0 s",
        "PT0.04S, 40 ms",
        "PT1.8S, 1.8 s",
        "PT2S, 2 s",
        "PT80S, 1 min 20 s",
        "PT30M, 30 min",
        "PT5H, 5 h",
        "P7D, 7 days"
    })
    void a_duration_has_one_format_and_is_never_negative(Duration duration, String text) {
        assertThat(HumanReadable.duration(duration)).isEqualTo(text);
    }
}
