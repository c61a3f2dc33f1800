package dev.topoxy.monitor.judge.impact;

/** A change of a topic that somebody plans. */
public sealed interface TopicChange {

    /** Raises the number of partitions to {@code count}. If the topic has that many, the change counts as made. */
    record AddPartitions(int count) implements TopicChange {}

    /** Deletes the topic. */
    record Delete() implements TopicChange {}
}
