package dev.topoxy.monitor.share.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.TaskRunner;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.TelemetryListener;
import dev.topoxy.monitor.observe.telemetry.TelemetryPipeline;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;

/** Receives random bytes as a message, and as the inflated fields of a summary. */
class FleetMessageFuzzTest {

    private static final byte[] HEADER = {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1};

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void random_messages_throw_no_exception_and_take_bounded_memory(byte[] bytes) throws IOException {
        var summary = new ByteArrayOutputStream();
        summary.writeBytes(HEADER);
        try (MessageOutput out = new MessageOutput(summary)) {
            out.write(bytes);
        }
        HeapShare share = HeapShare.ofBytes(20_000);
        var fleet = new Fleet(
                new GroupRegistry(share, System::nanoTime, InstantSource.system()),
                TelemetrySettings.DEFAULT_INTERVAL,
                share,
                System::nanoTime);
        try (var telemetry = new TelemetryPipeline(
                "main", TelemetrySettings.DEFAULT, share, share, TelemetryListener.NONE, TaskRunner.SYSTEM)) {
            var exchange = new FleetExchange(
                    fleet,
                    Mode.GATEWAY,
                    Optional.of(telemetry.exchange()),
                    share,
                    System::nanoTime,
                    InstantSource.system());

            exchange.receive("shop", bytes);
            exchange.receive("shop", summary.toByteArray());

            assertThat(fleet.membership("shop").members())
                    .allMatch(member -> member.id().length() <= 2_000);
            assertThat(share.used()).isLessThanOrEqualTo(share.capacity());
        }
    }
}
