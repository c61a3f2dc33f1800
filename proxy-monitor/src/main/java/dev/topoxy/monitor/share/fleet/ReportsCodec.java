package dev.topoxy.monitor.share.fleet;

import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ClientMetric;
import dev.topoxy.monitor.observe.telemetry.MemberMetrics;
import dev.topoxy.monitor.observe.telemetry.MemberMetrics.Series;
import dev.topoxy.monitor.observe.telemetry.MetricsReports;
import dev.topoxy.monitor.observe.telemetry.ProcessMetrics;
import dev.topoxy.monitor.observe.telemetry.SeriesKey;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;

/**
 * Encodes and decodes the client metrics (KIP-714) of a group, as part of the summary that a proxy regularly sends to
 * other proxies. Times are encoded as ages rather than timestamps, because the clocks of proxies may differ.
 */
final class ReportsCodec {

    /** Unused bytes after the remaining records of a restore, which version 1 of a summary has. */
    private static final int RESTORE_PADDING = 2 * Long.BYTES;

    private ReportsCodec() {}

    static void write(MetricsReports reports, long now, MessageOutput out) throws IOException {
        out.writeMap(reports.members(), member -> write(member, now, out));
        out.writeMap(reports.processes(), process -> {
            out.writeLong(now - process.reportedNanos());
            out.writeUTF(process.state().name());
            out.writeLong(process.aliveThreads().orElse(-1));
            out.writeLong(process.failedThreads().orElse(-1));
        });
    }

    static MetricsReports read(MessageInput in, Uuid proxy, long now) throws IOException {
        return new MetricsReports(
                in.readMap(() -> readMember(in, proxy, now)),
                in.readMap(() -> new ProcessMetrics(
                        proxy,
                        readTime(in, now),
                        State.valueOf(in.readText()),
                        readCount(in),
                        readCount(in),
                        0,
                        OptionalLong.empty())));
    }

    private static void write(MemberMetrics member, long now, MessageOutput out) throws IOException {
        out.writeUTF(member.clientId());
        out.writeLong(now - member.reportedNanos());
        out.writeList(member.series().entrySet(), series -> {
            SeriesKey key = series.getKey();
            out.writeUTF(key.metric().fullName());
            out.writeUTF(key.topic());
            out.writeUTF(key.name());
            out.writeUTF(key.task());
            out.writeInt(key.partition());
            out.writeDouble(series.getValue().value());
            out.writeFloat(series.getValue().rate());
        });
        out.writeMap(member.restores(), remaining -> {
            out.writeLong(remaining);
            out.write(new byte[RESTORE_PADDING]);
        });
    }

    private static MemberMetrics readMember(MessageInput in, Uuid proxy, long now) throws IOException {
        return new MemberMetrics(
                proxy, in.readText(), readTime(in, now), readSeries(in), in.readMap(() -> readRestore(in)));
    }

    private static long readRestore(MessageInput in) throws IOException {
        long remaining = in.readLong();
        in.skipNBytes(RESTORE_PADDING);
        return remaining;
    }

    private static Map<SeriesKey, Series> readSeries(MessageInput in) throws IOException {
        Map<SeriesKey, Series> series = new LinkedHashMap<>();
        while (in.hasNext()) {
            ClientMetric metric = ClientMetric.find(in.readText());
            String topic = in.readText();
            String name = in.readText();
            String task = in.readText();
            int partition = in.readInt();
            double value = in.readDouble();
            float rate = in.readFloat();
            // A newer proxy may send other metrics, too.
            if (metric != null && Double.isFinite(value)) {
                series.put(
                        new SeriesKey(metric, topic, name, task, partition),
                        new Series(value, Float.isFinite(rate) ? rate : Float.NaN));
            }
        }
        return series;
    }

    private static long readTime(MessageInput in, long now) throws IOException {
        return now - Math.max(0, in.readLong());
    }

    private static OptionalLong readCount(MessageInput in) throws IOException {
        long count = in.readLong();
        return count < 0 ? OptionalLong.empty() : OptionalLong.of(count);
    }
}
