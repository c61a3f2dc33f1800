package dev.topoxy.filters.description.store.kafka.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.Compressor;
import io.airlift.compress.lz4.Lz4Compressor;
import io.airlift.compress.snappy.SnappyCompressor;
import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the forms and the damage that a broker does not produce. {@code UnreadableRecordsIT} uses a broker's codecs. */
class BatchReaderTest {

    private static final int BLOCK = 1 << 16;
    private static final SimpleRecord FIRST = record("a", "first".getBytes(UTF_8));
    private static final SimpleRecord LAST = record("z", "last".getBytes(UTF_8));

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "SNAPPY", "LZ4", "ZSTD"})
    void a_record_that_unpacks_to_too_much_is_skipped_and_its_neighbors_are_read(CompressionType codec)
            throws IOException {
        byte[] records = records(FIRST, record("large", new byte[BatchReader.MAX_RECORD_BYTES]), LAST);

        assertThat(read(batch(codec, 3, pack(codec, records))))
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo("10 a first"),
                        large -> assertThat(large).startsWith("11 large skipped: it unpacks to"),
                        last -> assertThat(last).isEqualTo("12 z last"));
    }

    @Test
    void a_record_with_many_headers_or_a_long_key_is_skipped_even_without_compression() throws IOException {
        Header[] headers = new Header[1_000];
        Arrays.fill(headers, new RecordHeader("", new byte[0]));
        byte[] records = records(
                new SimpleRecord(0, "h".getBytes(UTF_8), new byte[1], headers),
                record("k".repeat(200_000), new byte[1]),
                LAST);

        assertThat(read(batch(CompressionType.NONE, 3, records)))
                .containsExactly(
                        "10 h skipped: it has 1000 headers", "11 - skipped: its key has 200000 bytes", "12 z last");
    }

    @Test
    void a_batch_with_a_wrong_checksum_is_skipped() throws IOException {
        ByteBuffer batch = batch(CompressionType.NONE, 2, records(FIRST, LAST));
        batch.put(batch.limit() - 2, (byte) '!');

        assertThat(read(batch)).singleElement().asString().startsWith("11 - skipped: its batch cannot be read");
    }

    @Test
    void snappy_is_also_read_without_the_header_of_the_java_client() throws IOException {
        byte[] packed = compress(new SnappyCompressor(), records(FIRST, LAST));

        assertThat(read(batch(CompressionType.SNAPPY, 2, packed))).containsExactly("10 a first", "11 z last");
    }

    @Test
    void a_snappy_block_that_declares_gigabytes_is_skipped() {
        assertThat(read(batch(CompressionType.SNAPPY, 1, HexFormat.of().parseHex("ffffffff0700"))))
                .singleElement()
                .asString()
                .contains("a Snappy block unpacks to 2147483647 bytes");
    }

    @Test
    void zstd_is_read_from_a_frame_that_declares_its_size_instead_of_a_window() throws IOException {
        byte[] packed = compress(new ZstdCompressor(), records(FIRST, LAST));

        assertThat(read(batch(CompressionType.ZSTD, 2, packed))).containsExactly("10 a first", "11 z last");
    }

    @Test
    void zstd_is_read_with_the_window_of_the_highest_level() throws IOException {
        String text = "compressible ".repeat(100);
        byte[] frame = compress(new ZstdCompressor(), records(record("a", text.getBytes(UTF_8))));
        // Replaces a size of two bytes with a window of 128 MiB.
        assertThat(frame[4]).isEqualTo((byte) 0x64);
        var packed = new ByteArrayOutputStream();
        packed.writeBytes(HexFormat.of().parseHex("28b52ffd0488"));
        packed.write(frame, 7, frame.length - 7);

        assertThat(read(batch(CompressionType.ZSTD, 1, packed.toByteArray()))).containsExactly("10 a " + text);
    }

    @ParameterizedTest
    @EnumSource
    void damaged_content_with_a_correct_checksum_never_fails_the_reader(CompressionType codec) throws IOException {
        byte[] packed =
                pack(codec, records(FIRST, record("m", "middle ".repeat(50).getBytes(UTF_8)), LAST));
        var random = new Random(1);
        List<String> results = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            byte[] damaged = Arrays.copyOf(packed, packed.length - random.nextInt(2));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            List<String> read = read(batch(codec, 3, damaged));
            assertThat(read).hasSizeBetween(1, 3);
            results.addAll(read);
        }
        assertThat(results).anyMatch(result -> result.contains("skipped"));
    }

    private static SimpleRecord record(String key, byte[] value) {
        return new SimpleRecord(key.getBytes(UTF_8), value);
    }

    private static byte[] records(SimpleRecord... records) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (int i = 0; i < records.length; i++) {
            SimpleRecord record = records[i];
            DefaultRecord.writeTo(new DataOutputStream(bytes), i, 0, record.key(), record.value(), record.headers());
        }
        return bytes.toByteArray();
    }

    private static byte[] pack(CompressionType codec, byte[] records) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        switch (codec) {
            case NONE -> out.write(records);
            case GZIP, ZSTD -> {
                try (OutputStream packing =
                        codec == CompressionType.GZIP ? new GZIPOutputStream(out) : new ZstdOutputStream(out)) {
                    packing.write(records);
                }
            }
            case SNAPPY -> {
                out.write(HexFormat.of().parseHex("82534e41505059000000000100000001"));
                for (byte[] block : blocks(new SnappyCompressor(), records)) {
                    out.writeInt(block.length);
                    out.write(block);
                }
            }
            case LZ4 -> {
                out.write(HexFormat.of().parseHex("04224d18604082"));
                for (byte[] block : blocks(new Lz4Compressor(), records)) {
                    out.writeInt(Integer.reverseBytes(block.length));
                    out.write(block);
                }
                out.writeInt(0);
            }
        }
        return bytes.toByteArray();
    }

    private static List<byte[]> blocks(Compressor compressor, byte[] bytes) {
        List<byte[]> blocks = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += BLOCK) {
            blocks.add(compress(compressor, Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + BLOCK))));
        }
        return blocks;
    }

    private static byte[] compress(Compressor compressor, byte[] bytes) {
        byte[] packed = new byte[compressor.maxCompressedLength(bytes.length)];
        return Arrays.copyOf(packed, compressor.compress(bytes, 0, bytes.length, packed, 0, packed.length));
    }

    /** Returns a batch that begins at offset 10. */
    private static ByteBuffer batch(CompressionType codec, int count, byte[] packed) {
        ByteBuffer batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD + packed.length);
        batch.put(DefaultRecordBatch.RECORD_BATCH_OVERHEAD, packed);
        DefaultRecordBatch.writeHeader(
                batch,
                /* baseOffset= */ 10,
                /* lastOffsetDelta= */ count - 1,
                batch.capacity(),
                RecordBatch.MAGIC_VALUE_V2,
                codec,
                TimestampType.CREATE_TIME,
                /* baseTimestamp= */ 0,
                /* maxTimestamp= */ 0,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                /* isTransactional= */ false,
                /* isControlBatch= */ false,
                /* isDeleteHorizonSet= */ false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                count);
        return batch.clear();
    }

    /** Returns the offset, the key, and the value or the reason for skipping, of each record. */
    private static List<String> read(ByteBuffer bytes) {
        RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
        List<String> read = new ArrayList<>();
        try (var reader = new BatchReader(batch, bytes.slice())) {
            reader.forEachRemaining(record -> read.add(record.offset() + " "
                    + (record.hasKey() ? Utils.utf8(record.key()) : "-") + " " + content(record)));
        }
        return read;
    }

    private static String content(Record record) {
        return Arrays.stream(record.headers())
                .filter(header -> header.key().equals(UnreadableRecord.HEADER))
                .map(header -> "skipped: " + new String(header.value(), UTF_8))
                .findFirst()
                .orElseGet(() -> record.hasValue() ? Utils.utf8(record.value()) : "-");
    }
}
