package dev.topoxy.filters.description.store.kafka;
import java.util.Optional;

import dev.topoxy.filters.description.store.GroupDocument;
import dev.topoxy.filters.description.store.ManyGroups;
import dev.topoxy.filters.description.store.TopologyHistory;
import java.util.OptionalLong;

/** Fills a {@code kafka} store without a broker. */
public final class FilledTopic {

    private FilledTopic() {}

    /** Adds a record to the store, as if it had been read from the topic. */
    public static void read(TopologyHistory store, GroupDocument document, long offset) {
        ((KafkaTopologyStore) store)
                .documents()
                .read(new TopicRecord(
                        "topology:" + document.groupId(),
                        ManyGroups.json(document),
                        0,
                        offset,
                        0,
                        OptionalLong.empty(), Optional.empty()));
    }
}
