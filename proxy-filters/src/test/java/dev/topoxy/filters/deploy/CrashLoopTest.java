package dev.topoxy.filters.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.description.store.GroupDocument;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A release crashes again and again beside the running one, under {@code allow-safe} and with the default history. */
class CrashLoopTest extends DeploymentFixture {

    private static final AppVersion RUNNING = OLD.withLocalStores("cache");
    private static final AppVersion CRASHING = OLD.withLocalStores("cache", "buffer");

    @Test
    void five_crashes_leave_three_entries_and_the_rollback_to_the_first_version_works() {
        start(OLD, "first");
        leave("first");
        start(RUNNING, "running");

        for (int crash = 0; crash < 5; crash++) {
            start(CRASHING, "crashing" + crash);
            assertThat(numbers()).containsExactly(3, 2, 1);
            leave("crashing" + crash);
            runUntilDescribed();
            assertThat(numbers()).containsExactly(2, 3, 1);
        }
        leave("running");
        start(OLD, "rolled-back");

        assertThat(numbers()).containsExactly(1, 2, 3);
    }

    private void runUntilDescribed() {
        for (int seconds = 0; !beat("running").topologyDescriptionRequired(); seconds += 5) {
            assertThat(seconds).isLessThan(60);
            now += Duration.ofSeconds(5).toNanos();
        }
        describe(RUNNING, "running");
    }

    private List<Integer> numbers() {
        GroupDocument history =
                store.history().orElseThrow().document(AppVersion.APPLICATION).orElseThrow();
        return history.versions().stream().map(DescriptionVersion::number).toList();
    }
}
