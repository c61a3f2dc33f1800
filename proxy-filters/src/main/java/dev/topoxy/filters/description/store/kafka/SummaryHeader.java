package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.filters.description.store.GroupDocumentJson;
import dev.topoxy.filters.description.store.GroupSummary;
import dev.topoxy.filters.description.store.GroupSummary.Numbering;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * The record header {@code summary}, which repeats the ids and times of the document in the record's value. With it, a
 * proxy can index a group without parsing its document.
 *
 * <p>The header is only a shortcut. It begins with a checksum of the group id and the document. If that does not match,
 * for example because a tool has edited the value, the reader parses the document instead. Later releases may append
 * fields.
 */
final class SummaryHeader {

    /** A longer header is ignored, because its content stays in the index of groups. */
    private static final int MAX_BYTES = 400;

    private static final Numbering NO_VERSION = Numbering.ofNewest(0, Instant.EPOCH);

    private SummaryHeader() {}

    static byte[] write(GroupSummary summary, byte[] document) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeInt(checksum(summary.groupId(), document));
            write(summary.lastSeen(), out);
            write(summary.id(), out);
            write(summary.baseId(), out);
            out.writeUTF(summary.digest());
            write(summary.storedAt(), out);
            out.writeInt(summary.versions());
            out.writeBoolean(summary.observed().isPresent());
            if (summary.observed().isPresent()) {
                GroupSummary.Observed observed = summary.observed().get();
                write(observed.changedAt(), out);
                out.writeInt(observed.versions());
                write(observed.storedAt(), out);
                out.writeBoolean(observed.published());
            }
            List<Numbering> numberings = List.of(
                    summary.numbering(),
                    summary.observed().map(GroupSummary.Observed::numbering).orElse(NO_VERSION));
            out.writeBoolean(true);
            for (Numbering each : numberings) {
                out.writeInt(each.place());
                write(each.firstStoredAt(), out);
            }
            for (Numbering each : numberings) {
                out.writeInt(each.number());
                out.writeInt(each.from());
            }
            out.writeInt(summary.lastNumber());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns empty if the header is damaged, does not belong to this group and document, or lacks the numbers. */
    static Optional<GroupSummary> read(byte[] header, String groupId, byte[] document) {
        if (header.length > MAX_BYTES || !GroupDocumentJson.beginsWithNewestFormat(document)) {
            return Optional.empty();
        }
        try (var in = new DataInputStream(new ByteArrayInputStream(header))) {
            if (in.readInt() != checksum(groupId, document)) {
                return Optional.empty();
            }
            var pushed =
                    new GroupSummary(groupId, instant(in), uuid(in), uuid(in), in.readUTF(), instant(in), in.readInt());
            Optional<GroupSummary.Observed> observed = observed(in);
            boolean hasPlaces = in.available() > 0 && in.readBoolean();
            return hasPlaces
                    ? Optional.of(withNumbers(pushed, observed, in))
                    : withoutNumbers(pushed, observed, document);
        } catch (IOException | DateTimeException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    private static Optional<GroupSummary.Observed> observed(DataInputStream in) throws IOException {
        if (!in.readBoolean()) {
            return Optional.empty();
        }
        Instant changedAt = instant(in);
        int versions = in.readInt();
        Instant storedAt = instant(in);
        return Optional.of(new GroupSummary.Observed(
                changedAt, versions, storedAt, in.readBoolean(), Numbering.ofNewest(versions, storedAt)));
    }

    /** @throws java.io.EOFException if a release up to 0.10.0 has written the header, which then ends after the places */
    private static GroupSummary withNumbers(
            GroupSummary pushed, Optional<GroupSummary.Observed> observed, DataInputStream in) throws IOException {
        int pushedPlace = in.readInt();
        Instant pushedFirst = instant(in);
        int observedPlace = in.readInt();
        Instant observedFirst = instant(in);
        var ofPushed = new Numbering(in.readInt(), in.readInt(), pushedFirst, pushedPlace);
        var ofObserved = new Numbering(in.readInt(), in.readInt(), observedFirst, observedPlace);
        return pushed.with(ofPushed, observed.map(each -> each.with(ofObserved)), in.readInt());
    }

    /** Completes the header of a release up to 0.10.0, if the numbers follow from how many versions there are. */
    private static Optional<GroupSummary> withoutNumbers(
            GroupSummary pushed, Optional<GroupSummary.Observed> observed, byte[] document) {
        int unpushed = observed.map(GroupSummary.Observed::versions).orElse(0);
        return (pushed.versions() > 0 && unpushed > 0)
                        || GroupDocumentJson.mayHaveReturns(document)
                        || GroupDocumentJson.hasStoredNumbers(document)
                ? Optional.empty()
                : Optional.of(pushed.with(pushed.numbering(), observed, pushed.versions() + unpushed));
    }

    private static int checksum(String groupId, byte[] document) {
        var checksum = new CRC32C();
        checksum.update(groupId.getBytes(StandardCharsets.UTF_8));
        checksum.update(document);
        return (int) checksum.getValue();
    }

    private static void write(Instant time, DataOutputStream out) throws IOException {
        out.writeLong(time.getEpochSecond());
        out.writeInt(time.getNano());
    }

    private static void write(Uuid id, DataOutputStream out) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    private static Instant instant(DataInputStream in) throws IOException {
        return Instant.ofEpochSecond(in.readLong(), in.readInt());
    }

    private static Uuid uuid(DataInputStream in) throws IOException {
        return new Uuid(in.readLong(), in.readLong());
    }
}
