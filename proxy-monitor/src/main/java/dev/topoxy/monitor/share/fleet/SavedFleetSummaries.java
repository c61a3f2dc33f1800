package dev.topoxy.monitor.share.fleet;

import dev.topoxy.monitor.observe.group.Membership;
import dev.topoxy.monitor.share.fleet.Summaries.Summary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The last summaries of one group, newest first, in the form in which they are saved across a restart. A summary holds
 * the members and other data that one proxy has observed.
 *
 * <p>After the restart, the saved summaries are treated as if their proxies had stopped. If one of these proxies is
 * still running, its next summary replaces the saved summary, so nothing counts twice. The component names are the
 * stored format, so do not rename them.
 */
public record SavedFleetSummaries(List<Saved> summaries) {

    private static final int MAX_SUMMARIES = 20;

    /** Limits the Base64 lines of all summaries to about a quarter of the space for an application's saved state. */
    private static final int MAX_LINES = 3_000;

    /**
     * The summary of one proxy.
     *
     * @param lines the summary's sections, compressed separately and encoded in Base64. So a summary that is too large
     *     to read does not make the rest of the saved state unreadable.
     */
    record Saved(String proxy, Instant time, List<String> lines) {
        Saved {
            // The codec leaves out a record whose constructor throws.
            Uuid.fromString(proxy);
            decode(lines);
        }

        static Saved of(Summary summary, Instant time) {
            try {
                String text = Base64.getMimeEncoder().encodeToString(RecordBytes.ofAll(summary.allSections()));
                return new Saved(summary.proxy().toString(), time, text.lines().toList());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Summary summary(SummarySections known, long receivedNanos) {
            Map<String, Record> sections = RecordBytes.readAll(decode(lines), known::typeOf);
            Membership membership =
                    sections.remove(SummarySections.MEMBERSHIP) instanceof Membership read ? read : Membership.NONE;
            return new Summary(Uuid.fromString(proxy), membership, sections, Delivery.local(receivedNanos), true);
        }

        private static byte[] decode(List<String> lines) {
            return Base64.getDecoder().decode(String.join("", lines));
        }
    }

    public SavedFleetSummaries {
        summaries = summaries.stream().limit(MAX_SUMMARIES).toList();
        while (summaries.stream().mapToInt(each -> each.lines.size()).sum() > MAX_LINES) {
            summaries = summaries.subList(0, summaries.size() - 1);
        }
    }
}
