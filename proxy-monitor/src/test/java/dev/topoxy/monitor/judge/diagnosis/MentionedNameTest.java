package dev.topoxy.monitor.judge.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what a problem shows to a reader who may not see all applications. */
class MentionedNameTest {

    private static Problem blockedBy(String id, Optional<String> owner) {
        return Problem.of(
                        Problem.Kind.OPEN_TRANSACTION,
                        id,
                        "Blocked by " + id,
                        "`" + id + "` blocks a transaction.",
                        Instant.EPOCH)
                .mentioning(id, owner)
                .withCommand(ShellCommand.ALLOW_TRANSACTIONS, "User:shop", id)
                .affecting(List.of("bills", "orders"));
    }

    @Test
    void names_of_other_and_unknown_applications_are_hidden() {
        for (String id : List.of("bills-1", "t", "it's $1 (", "a\nb")) {
            for (Optional<String> owner : List.of(Optional.of("bills"), Optional.<String>empty())) {
                Problem shown = blockedBy(id, owner).restrictedTo("orders"::equals);

                assertThat(shown.subject()).isEqualTo("(hidden)");
                assertThat(shown.title()).isEqualTo("Blocked by (hidden)");
                assertThat(shown.text()).isEqualTo("`(hidden)` blocks a transaction.");
                assertThat(shown.command()).isEmpty();
                assertThat(shown.affects()).containsExactly("orders");
                assertThat(shown.mentions()).isEmpty();
            }
        }
    }

    @Test
    void names_of_visible_applications_are_shown() {
        Problem problem = blockedBy("orders-1", Optional.of("orders"));
        Problem shown = problem.restrictedTo("orders"::equals);

        assertThat(shown.text()).isEqualTo(problem.text());
        assertThat(shown.command()).isEqualTo(problem.command());
    }
}
