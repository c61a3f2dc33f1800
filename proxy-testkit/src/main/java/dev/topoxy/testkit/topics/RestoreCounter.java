package dev.topoxy.testkit.topics;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.StateRestoreListener;

/**
 * Counts the records that are restored from changelog topics. It leaves out global stores and the buffer of {@code suppress},
 * which any start restores.
 */
final class RestoreCounter implements StateRestoreListener {

    private final AtomicLong records = new AtomicLong();

    long records() {
        return records.get();
    }

    @Override
    public void onBatchRestored(TopicPartition partition, String store, long endOffset, long count) {
        if (partition.topic().endsWith("-changelog") && !store.startsWith(ShapeTopology.BUFFER)) {
            records.addAndGet(count);
        }
    }

    @Override
    public void onRestoreStart(TopicPartition partition, String store, long startOffset, long endOffset) {}

    @Override
    public void onRestoreEnd(TopicPartition partition, String store, long total) {}
}
