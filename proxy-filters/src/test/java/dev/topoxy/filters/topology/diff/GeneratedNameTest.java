package dev.topoxy.filters.topology.diff;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GeneratedNameTest {

    @ParameterizedTest
    @CsvSource({
        "KSTREAM-AGGREGATE-STATE-STORE-0000000003, aggregate store 3",
        "COGROUPKSTREAM-AGGREGATE-STATE-STORE-0000000003, aggregate store 3",
        "KSTREAM-JOINTHIS-0000000003-store, join store 3",
        "KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-0000000003, fk join subscription store 3",
        "customers.v2-STATE-STORE-0000000003, customers.v2 store 3",
        "app-customers-STATE-STORE-0000000003-changelog, customers changelog 3",
        "app-KSTREAM-REPARTITION-0000000003-repartition, repartition topic 3",
        "app-KSTREAM-KEY-SELECT-0000000003-repartition, selectKey repartition topic 3"
    })
    void generated_names_are_recognized_and_shortened(String name, String shortName) {
        assertThat(GeneratedName.of(name).number()).isEqualTo(3);
        assertThat(ShortName.of("app", name)).isEqualTo(shortName);
    }

    @ParameterizedTest
    @ValueSource(strings = {"counts", "KSTREAM-totals", "orders-1700000000", "MY-KTABLE-STORE-3", "app-orders"})
    void other_names_are_left_alone(String name) {
        assertThat(GeneratedName.of(name).generated()).isFalse();
        assertThat(ShortName.of("app", name)).isEqualTo(name);
    }
}
