package dev.topoxy.monitor.observe.offset;

import dev.topoxy.monitor.observe.query.BrokerQueries;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** One partition at a broker. Its batches have real headers, and no records. */
final class SimulatedLog {

    private static final int HEADER_BYTES = 61;
    private static final int TRANSACTIONAL = 0x10;
    private static final int MARKER = 0x30;
    private static final long PRODUCER = 7;

    private record Batch(long first, int count, int attributes, long abortedFrom, Instant time) {}

    private final NavigableMap<Long, Batch> batches = new TreeMap<>();
    private final InstantSource clock;
    private long start;
    private long end;
    private long openAt = -1;

    SimulatedLog(InstantSource clock) {
        this.clock = clock;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    long lastStable() {
        return openAt < 0 ? end : openAt;
    }

    void append(int records) {
        append(records, 0, -1);
    }

    private void append(int count, int attributes, long abortedFrom) {
        if (count > 0) {
            batches.put(end, new Batch(end, count, attributes, abortedFrom, clock.instant()));
            end += count;
        }
    }

    void transaction(int records, boolean commit) {
        long abortedFrom = commit ? -1 : end;
        append(records, TRANSACTIONAL, abortedFrom);
        append(1, MARKER, abortedFrom);
    }

    void beginTransaction() {
        openAt = end;
        append(1, TRANSACTIONAL, -1);
    }

    void commitTransaction() {
        openAt = -1;
        append(1, MARKER, -1);
    }

    void abortTransaction() {
        batches.computeIfPresent(
                openAt, (first, open) -> new Batch(first, open.count, TRANSACTIONAL, first, open.time));
        append(1, MARKER, openAt);
        openAt = -1;
    }

    /** Deletes the batches that end before an offset. */
    void deleteBefore(long offset) {
        start = Objects.requireNonNullElse(batches.floorKey(offset), start);
        batches.headMap(start).clear();
    }

    /** Returns the offset after the records that had arrived by a time, from an offset on. */
    long endAt(Instant time, long from) {
        return batches.tailMap(from).values().stream()
                .filter(batch -> batch.time.isAfter(time))
                .mapToLong(Batch::first)
                .findFirst()
                .orElse(end);
    }

    void deleteAll() {
        start = end;
        batches.clear();
    }

    void recreate() {
        batches.clear();
        start = 0;
        end = 0;
    }

    /** Returns the first record that is not older than a time. */
    Optional<BrokerQueries.Stamp> firstFrom(Instant time) {
        return batches.values().stream()
                .filter(batch -> !batch.time.isBefore(time))
                .findFirst()
                .map(batch -> new BrokerQueries.Stamp(batch.first, batch.time));
    }

    /** Returns whether a consumer passes the record at an offset to its application. */
    boolean isDelivered(long offset) {
        Batch batch = batches.floorEntry(offset).getValue();
        return batch.attributes != MARKER && batch.abortedFrom < 0;
    }

    /** Returns all stable batches from an offset on. */
    PartitionData fetch(int partition, long offset) {
        PartitionData data = new PartitionData().setPartitionIndex(partition).setRecords(MemoryRecords.EMPTY);
        if (offset < start || offset > end) {
            return data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code()).setHighWatermark(-1);
        }
        List<Batch> found = offset >= lastStable()
                ? List.of()
                : List.copyOf(
                        batches.subMap(batches.floorKey(offset), lastStable()).values());
        List<AbortedTransaction> aborted = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES * found.size());
        for (Batch batch : found) {
            int at = bytes.position();
            bytes.putLong(batch.first).putInt(HEADER_BYTES - 12).put(at + 16, (byte) 2);
            bytes.putShort(at + 21, (short) batch.attributes).putInt(at + 23, batch.count - 1);
            bytes.putLong(at + 43, PRODUCER).position(at + HEADER_BYTES);
            if (batch.abortedFrom >= 0 && batch.attributes == MARKER) {
                aborted.add(new AbortedTransaction().setProducerId(PRODUCER).setFirstOffset(batch.abortedFrom));
            }
        }
        return data.setHighWatermark(end)
                .setLastStableOffset(lastStable())
                .setLogStartOffset(start)
                .setAbortedTransactions(aborted)
                .setRecords(MemoryRecords.readableRecords(bytes.flip()));
    }
}
