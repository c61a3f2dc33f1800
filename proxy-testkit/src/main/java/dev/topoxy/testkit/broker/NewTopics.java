package dev.topoxy.testkit.broker;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;

/**
 * Creates topics and waits until clients can use them. A broker responds to CreateTopics before its metadata contains
 * the topics, and a Streams application does not start if the topic of a global store has no partitions yet.
 */
public final class NewTopics {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private NewTopics() {}

    /** Creates the topics and waits until the metadata has a leader for each partition. */
    public static void create(Admin admin, Collection<NewTopic> topics) {
        List<String> names = topics.stream().map(NewTopic::name).toList();
        try {
            admin.createTopics(topics).all().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while creating topics", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("topics " + names + " could not be created", e);
        }
        Awaitility.await("topics " + names + " to have leaders")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> haveLeaders(admin, names));
    }

    /**
     * Waits until the leaders serve all partitions. A broker's metadata shows a topic before the broker has created its
     * logs, and the group coordinator only learns of the topic after that. A Streams application fails if the coordinator
     * misses an input topic for two heartbeat intervals.
     */
    public static void awaitLogs(Admin admin, List<String> names, int partitions) {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (String name : names) {
            for (int partition = 0; partition < partitions; partition++) {
                ends.put(new TopicPartition(name, partition), OffsetSpec.latest());
            }
        }
        Awaitility.await("topics " + names + " to have logs")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> admin.listOffsets(ends).all().get().size() == ends.size());
    }

    private static boolean haveLeaders(Admin admin, List<String> names) throws Exception {
        return admin.describeTopics(names).allTopicNames().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(TopicPartitionInfo::leader)
                .noneMatch(leader -> leader == null || leader.isEmpty());
    }
}
