package dev.topoxy.monitor.share.fleet;

import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.share.fleet.Summaries.Summary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * The last summary that each proxy made of a group, newest first, as saved across a restart in the group's checkpoint.
 * After the restart, they count as summaries of proxies that have gone. A proxy that still runs replaces its own, so
 * nothing counts twice. The component names are the stored format, so do not rename them.
 */
public record SavedSummaries(List<Saved> summaries) {

    private static final int MAX_SUMMARIES = 20;

    /** A quarter of what a checkpoint may take. */
    private static final int MAX_LINES = 3_000;

    /**
     * The summary of one proxy.
     *
     * @param lines its sections in Base64. One that is too large to read then costs the checkpoint nothing else.
     */
    record Saved(String proxy, Instant time, List<String> lines) {
        Saved {
            // The codec leaves out a record whose constructor throws.
            Uuid.fromString(proxy);
            decode(lines);
        }

        static Saved of(Summary summary, Instant time) {
            Map<String, Record> sections = new TreeMap<>(summary.sections());
            sections.put(SummarySections.MEMBERSHIP, summary.membership());
            try {
                String text = Base64.getMimeEncoder().encodeToString(RecordBytes.ofAll(sections));
                return new Saved(summary.proxy().toString(), time, text.lines().toList());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Summary summary(SummarySections known, long receivedNanos) {
            Map<String, Record> sections = RecordBytes.readAll(decode(lines), known.types());
            Membership membership =
                    sections.remove(SummarySections.MEMBERSHIP) instanceof Membership read ? read : Membership.NONE;
            return new Summary(Uuid.fromString(proxy), membership, Map.copyOf(sections), receivedNanos, true);
        }

        private static byte[] decode(List<String> lines) {
            return Base64.getDecoder().decode(String.join("", lines));
        }
    }

    public SavedSummaries {
        summaries = summaries.stream().limit(MAX_SUMMARIES).toList();
        while (summaries.stream().mapToInt(each -> each.lines.size()).sum() > MAX_LINES) {
            summaries = summaries.subList(0, summaries.size() - 1);
        }
    }
}
