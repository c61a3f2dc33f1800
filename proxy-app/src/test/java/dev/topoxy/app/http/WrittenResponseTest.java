package dev.topoxy.app.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A response that is given up in the middle of its JSON is no failure of the server, which would be logged as one. */
class WrittenResponseTest {

    record Names(List<String> names) {}

    private static final AdminResponse LARGE = AdminResponse.json(new Names(Collections.nCopies(10_000, "shop")));

    @Test
    void a_caller_that_hangs_up_ends_the_writing_with_its_own_reason() {
        HttpException gone = new HttpException(503, "The caller has closed the connection.");

        assertThatThrownBy(() -> WrittenResponse.of(LARGE, Optional.empty(), Long.MAX_VALUE, () -> {
                    throw gone;
                }))
                .isSameAs(gone);
    }

    @Test
    void a_response_that_is_too_large_is_refused() {
        assertThatThrownBy(() -> WrittenResponse.of(LARGE, Optional.empty(), 1_000, () -> {}))
                .isInstanceOf(HttpException.class);
    }
}
