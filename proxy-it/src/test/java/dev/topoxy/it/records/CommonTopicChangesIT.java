package dev.topoxy.it.records;

import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.topics.TopicChangeTrials;
import dev.topoxy.testkit.topics.TopicChanges;
import dev.topoxy.testkit.topics.TopicChanges.Case;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Confirms the predictions for an aggregation and for a join after a change of the key. {@code TopicChangesIT} has more. */
class CommonTopicChangesIT extends TopicChangeTrials {

    @Override
    protected ClusterSpec brokers() {
        return ClusterSpec.of(KafkaArtifacts.V4_3);
    }

    @Test
    void more_partitions_and_a_deletion_do_what_was_predicted() throws Exception {
        List<Case> cases = TopicChanges.ALL.stream()
                .filter(each -> List.of("reduce", "rekeyed").contains(each.name()))
                .toList();

        confirm(cases, each -> Stream.of(each.raise(), each.delete()));
    }
}
