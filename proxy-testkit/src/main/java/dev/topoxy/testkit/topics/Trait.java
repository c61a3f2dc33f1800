package dev.topoxy.testkit.topics;

/** What else is true of a {@link Shape}. Topoxy cannot see most of it. */
public enum Trait {
    /** The code names its stores and repartition topics. */
    NAMED,
    /** Stores are in RocksDB, and not in memory. */
    ROCKSDB,
    TWO_INSTANCES,
    /** Another application counts the output in windows. */
    WINDOWS_DOWNSTREAM,
    /** All windows, also those downstream, have a grace period of 30 seconds, and not of an hour. */
    SHORT_GRACE,
    /** The application has {@code max.task.idle.ms=-1}. */
    NO_IDLING,
    /** Keys are JSON with a space, which the application's serde does not write back. */
    RESERIALIZED_KEYS,
    /** Keys have a window, and only the inner key decides their partition, as in the output of a Streams application. */
    WINDOWED_KEYS,
    /** One record in five has no key. The application forwards it. */
    MISSING_KEYS,
    /** The producers partition as librdkafka does. */
    FOREIGN_PRODUCERS,
    /** The producers ignore the keys, which does no harm while the inputs have one partition. */
    ROUND_ROBIN_PRODUCERS,
    /** The application has a {@code partitioner.class}. */
    OWN_PARTITIONER,
    /** The inputs allow 5 MB, and some records have 2 MB. The application only reads these. */
    LARGE_RECORDS,
    /** Records have no timestamp, and the application uses the wall clock. */
    NO_TIMESTAMPS,
    /** The inputs have {@code message.timestamp.type=LogAppendTime}. */
    APPEND_TIME
}
