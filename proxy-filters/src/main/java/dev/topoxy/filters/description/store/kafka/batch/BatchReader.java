package dev.topoxy.filters.description.store.kafka.batch;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the records of one batch, and unpacks one record at a time. Never fails: a record that exceeds a limit
 * is replaced by an {@link UnreadableRecord} with its key. If the batch itself is damaged, one such substitute without a
 * key replaces the rest of it. Not thread-safe.
 */
public final class BatchReader implements CloseableIterator<Record> {

    /** The size of a record that every proxy reads. Do not lower it, because releases have written values of 8 MiB. */
    public static final int READABLE_WITH_ANY_HEAP = 9 << 20;

    /** This proxy's limit for an unpacked record. */
    public static final int MAX_RECORD_BYTES = (int) Math.min(
            1 << 27, Math.max(READABLE_WITH_ANY_HEAP, Runtime.getRuntime().maxMemory() / 10));

    /** Bounds the time for unpacking a batch, including the records that are skipped. */
    private static final long MAX_BATCH_BYTES = 1 << 28;

    /** Has room for the longest group id and a prefix. */
    private static final int MAX_KEY_BYTES = 100_000;

    /** A header of two bytes takes over 100 bytes of heap. */
    private static final int MAX_HEADERS = 100;

    private static final int MAX_VARINT_BYTES = 5;

    private final RecordBatch batch;

    /** The bytes of the batch. Once reading has begun, those of the records that are left. */
    private final ByteBuffer bytes;

    private int recordsLeft;
    private boolean isOpen;

    /** The unpacked records, if the batch is compressed. */
    private @Nullable DataInputStream unpacked;

    private long unpackedBytes;

    /** The rest of the last record, if it was too large. It is only unpacked if another record follows. */
    private int bytesToSkip;

    BatchReader(RecordBatch batch, ByteBuffer bytes) {
        this.batch = batch;
        this.bytes = bytes;
        this.recordsLeft = batch.isControlBatch() ? 0 : Objects.requireNonNullElse(batch.countOrNull(), 1);
    }

    @Override
    public boolean hasNext() {
        return recordsLeft > 0;
    }

    @Override
    public Record next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        recordsLeft--;
        try {
            if (!isOpen) {
                open();
            }
            DataInputStream stream = unpacked;
            return decode(stream == null ? slice() : unpack(stream));
        } catch (IOException | RuntimeException e) {
            recordsLeft = 0;
            return substitute(batch.lastOffset(), null, "its batch cannot be read to the end, " + e);
        }
    }

    private void open() throws IOException {
        isOpen = true;
        if (batch.magic() != RecordBatch.MAGIC_VALUE_V2) {
            throw new IOException("message format " + batch.magic() + " is not supported");
        }
        batch.ensureValid();
        bytes.position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        if (batch.isCompressed()) {
            unpacked = new DataInputStream(new BufferedInputStream(codec()));
        }
    }

    private InputStream codec() throws IOException {
        return switch (batch.compressionType()) {
            case NONE -> new ByteBufferInputStream(bytes);
            case GZIP -> new GZIPInputStream(new ByteBufferInputStream(bytes));
            case SNAPPY -> SnappyBlocks.open(bytes, MAX_RECORD_BYTES);
            case LZ4 -> Lz4Blocks.open(bytes);
            case ZSTD -> ZstdFrames.open(bytes);
        };
    }

    /** Returns the next record of an uncompressed batch, beginning with its size. */
    private ByteBuffer slice() {
        int size = ByteUtils.readVarint(bytes.duplicate());
        return Blocks.take(bytes, ByteUtils.sizeOfVarint(size) + size);
    }

    /** Like {@link #slice}, for a compressed batch. Cuts a record that is too large off after the longest key. */
    private ByteBuffer unpack(DataInputStream stream) throws IOException {
        if (unpackedBytes > MAX_BATCH_BYTES) {
            throw new IOException("it unpacks to more than " + MAX_BATCH_BYTES + " bytes");
        }
        stream.skipNBytes(bytesToSkip);
        int size = ByteUtils.readVarint(stream);
        int kept = size <= MAX_RECORD_BYTES ? size : DefaultRecord.MAX_RECORD_OVERHEAD + MAX_KEY_BYTES;
        unpackedBytes += size;
        bytesToSkip = size - kept;
        ByteBuffer record = ByteBuffer.allocate(MAX_VARINT_BYTES + kept);
        ByteUtils.writeVarint(size, record);
        stream.readFully(record.array(), record.position(), kept);
        return record.slice(0, record.position() + kept);
    }

    private Record decode(ByteBuffer record) {
        ByteBuffer fields = record.duplicate();
        int size = ByteUtils.readVarint(fields);
        boolean isCutOff = fields.remaining() < size;
        byte unusedAttributes = fields.get();
        long unusedTimestampDelta = ByteUtils.readVarlong(fields);
        long offset = batch.baseOffset() + ByteUtils.readVarint(fields);
        int keyBytes = ByteUtils.readVarint(fields);
        if (keyBytes > MAX_KEY_BYTES) {
            return substitute(offset, null, "its key has " + keyBytes + " bytes");
        }
        ByteBuffer key = Utils.readBytes(fields, keyBytes);
        if (isCutOff) {
            return substitute(offset, key, "it unpacks to " + size + " bytes, and the limit is " + MAX_RECORD_BYTES);
        }
        ByteBuffer unusedValue = Utils.readBytes(fields, ByteUtils.readVarint(fields));
        int headers = ByteUtils.readVarint(fields);
        if (headers > MAX_HEADERS) {
            return substitute(offset, key, "it has " + headers + " headers");
        }
        Long appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : null;
        long baseTimestamp = ((DefaultRecordBatch) batch).baseTimestamp();
        return DefaultRecord.readFrom(record, batch.baseOffset(), baseTimestamp, batch.baseSequence(), appendTime);
    }

    private Record substitute(long offset, @Nullable ByteBuffer key, String reason) {
        Header[] headers = {new RecordHeader(UnreadableRecord.HEADER, reason.getBytes(StandardCharsets.UTF_8))};
        var written = new ByteArrayOutputStream();
        try {
            DefaultRecord.writeTo(new DataOutputStream(written), 0, 0, key, ByteBuffer.allocate(0), headers);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return DefaultRecord.readFrom(
                ByteBuffer.wrap(written.toByteArray()), offset, batch.maxTimestamp(), RecordBatch.NO_SEQUENCE, null);
    }

    @Override
    public void close() {
        Utils.closeQuietly(unpacked, "unpacked records");
    }
}
