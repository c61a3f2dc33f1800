package dev.topoxy.filters.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.plugin.PushOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Waits for the outcomes of pushes, and checks them. */
public final class Outcomes {

    private Outcomes() {}

    public static void stored(CompletableFuture<PushOutcome> push) {
        assertThat(push).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(PushOutcome.STORED);
    }

    public static PushOutcome.NotStored notStored(CompletableFuture<PushOutcome> push) {
        assertThat(push).succeedsWithin(Duration.ofMinutes(1)).isInstanceOf(PushOutcome.NotStored.class);
        return (PushOutcome.NotStored) push.join();
    }

    /** Returns the message for the client of a push that was not stored. */
    public static String message(CompletableFuture<PushOutcome> push) {
        return notStored(push).message();
    }
}
