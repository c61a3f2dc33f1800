package dev.topoxy.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Compares the reader with batches that Kafka's own code has written. */
class BatchHeadersTest {

    private record Batch(long from, long to, boolean delivered) {}

    private final BatchHeaders headers = new BatchHeaders();

    private void read(ByteBuf bytes, Random random) {
        for (int at = 0; at < bytes.writerIndex(); ) {
            int to = Math.min(bytes.writerIndex(), at + 1 + random.nextInt(200));
            headers.read(bytes, at, to);
            at = to;
        }
    }

    @Test
    void interleaved_transactions_are_told_apart_in_chunks_of_any_size() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            ByteBuf bytes = Unpooled.buffer();
            List<Batch> expected = new ArrayList<>();
            Boolean[] commits = new Boolean[3];
            headers.reset();

            long offset = random.nextInt(1_000);
            for (int i = 0; i < 30; i++) {
                int producer = random.nextInt(commits.length);
                boolean ends = commits[producer] != null && random.nextBoolean();
                if (commits[producer] == null) {
                    commits[producer] = random.nextBoolean();
                    if (!commits[producer]) {
                        headers.aborted(producer, offset);
                    }
                }
                int count = ends ? 1 : 1 + random.nextInt(4);
                bytes.writeBytes((ends ? marker(offset, producer, commits[producer]) : records(offset, producer, count))
                        .buffer());
                expected.add(new Batch(offset, offset + count, !ends && commits[producer]));
                commits[producer] = ends ? null : commits[producer];
                offset += count;
            }
            read(bytes, random);
            FetchedBatchSummary found = headers.batches();
            List<Batch> delivered = expected.stream().filter(Batch::delivered).toList();
            long records =
                    delivered.stream().mapToLong(batch -> batch.to - batch.from).sum();
            assertThat(found)
                    .as("seed %d", seed)
                    .returns(expected.get(0).from, FetchedBatchSummary::from)
                    .returns(offset, FetchedBatchSummary::to)
                    .returns(delivered.stream().mapToLong(Batch::to).max().orElse(-1), FetchedBatchSummary::recordsTo)
                    .returns(records, FetchedBatchSummary::recordOffsets)
                    .returns(offset - found.from() - records, FetchedBatchSummary::emptyOffsets)
                    .returns(expected.get(expected.size() - 1).delivered, FetchedBatchSummary::expectsMarker);
        }
    }

    private static MemoryRecords marker(long offset, int producer, boolean commit) {
        var marker = new EndTransactionMarker(commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0);
        return MemoryRecords.withEndTransactionMarker(offset, 0, 0, producer, (short) 0, marker);
    }

    private static MemoryRecords records(long offset, int producer, int count) {
        SimpleRecord[] records = new SimpleRecord[count];
        Arrays.fill(records, new SimpleRecord(new byte[10]));
        return MemoryRecords.withTransactionalRecords(offset, Compression.NONE, producer, (short) 0, 0, 0, records);
    }

    @Test
    void random_bytes_never_fail_or_yield_an_empty_batch() {
        List<FetchedBatchSummary> found = new ArrayList<>();
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            byte[] bytes = new byte[17 + random.nextInt(500)];
            random.nextBytes(bytes);
            bytes[16] = 2;
            headers.reset();
            read(Unpooled.wrappedBuffer(bytes), random);
            found.add(headers.take());
        }
        assertThat(found)
                .filteredOn(each -> each.from() != -1)
                .isNotEmpty()
                .allMatch(each -> each.from() >= 0 && each.to() > each.from());
    }
}
