package dev.topoxy.monitor.judge.impact;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.topoxy.monitor.judge.impact.Condition.Name;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfirmationsTest {

    @Test
    void a_confirmation_holds_for_one_application_whatever_its_name() {
        Confirmations confirmed = Confirmations.parse("shop:earliest,a:b,c:stateless,shop:any_order");

        assertThat(confirmed.of("shop")).containsExactlyInAnyOrder(Name.EARLIEST, Name.ANY_ORDER);
        assertThat(confirmed.of("a:b,c")).containsExactly(Name.STATELESS);
        assertThat(confirmed.of("c")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"earliest", ":earliest", "shop", "shop:latest", "shop:earliest,stateless"})
    void an_error_lists_the_conditions(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Confirmations.parse(text))
                .withMessageContaining("any_order");
    }
}
