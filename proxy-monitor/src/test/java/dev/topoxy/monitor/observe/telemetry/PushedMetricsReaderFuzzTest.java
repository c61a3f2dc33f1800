package dev.topoxy.monitor.observe.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;

class PushedMetricsReaderFuzzTest {

    @FuzzTest(maxDuration = "3s")
    @Timeout(10)
    void metrics_are_read_within_the_limit_or_rejected(byte[] metrics) {
        TelemetryPayload payload = new TelemetryPayload(metrics, false);
        try {
            PushedMetrics.Sender sender = PushedMetricsReader.readSender(payload);
            PushedMetrics report = PushedMetricsReader.read(payload);

            assertThat(sender.isMember() && sender.groupId().isEmpty()).isFalse();
            assertThat(report.values()).hasSizeLessThanOrEqualTo(PushedMetricsReader.MAX_VALUES);
            assertThat(report.values().values()).allMatch(Double::isFinite);
        } catch (IOException e) {
            // The metrics were rejected.
        }
    }
}
