package dev.topoxy.monitor.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class EqualValuesTest {

    private final EqualValues values = new EqualValues();

    @Test
    void returns_the_first_of_equal_values() {
        Instant first = values.share(Instant.ofEpochSecond(7));

        assertThat(values.share(Instant.ofEpochSecond(7))).isSameAs(first);
    }

    @Test
    void keeps_different_values_apart() {
        values.share(OptionalDouble.of(0.0));

        assertThat(values.share(OptionalDouble.of(-0.0))).isEqualTo(OptionalDouble.of(-0.0));
    }
}
