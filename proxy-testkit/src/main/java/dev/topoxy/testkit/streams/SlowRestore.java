package dev.topoxy.testkit.streams;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.StateRestoreListener;

/** Gives a restore a steady speed, with any version of Kafka Streams from 2.8. */
public final class SlowRestore implements StateRestoreListener {

    /** The setting with which a {@link ClassicApp} takes this many milliseconds for each record. */
    public static final String SETTING = "test.restore.ms";

    private final long millisPerRecord;

    public SlowRestore(long millisPerRecord) {
        this.millisPerRecord = millisPerRecord;
    }

    @Override
    public void onRestoreStart(TopicPartition partition, String store, long start, long end) {}

    @Override
    public void onBatchRestored(TopicPartition partition, String store, long end, long records) {
        try {
            Thread.sleep(records * millisPerRecord);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onRestoreEnd(TopicPartition partition, String store, long records) {}
}
