package dev.topoxy.filters.client;

import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.filters.support.TaskRunner;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the leaders of partitions for their offsets, with Topoxy's own credentials. Such questions are rare, so each gets
 * a client of its own, and only one runs at a time. Thread-safe.
 */
public final class LeaderQuery implements PartitionLeaders {

    private static final Logger log = LoggerFactory.getLogger(LeaderQuery.class);

    private final KafkaAccess access;
    private final TaskQueue queue = TaskRunner.SYSTEM.newQueue("leader-query");

    public LeaderQuery(KafkaAccess access) {
        this.access = access;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Boolean>> areEmpty(Set<TopicPartition> partitions) {
        var answer = new CompletableFuture<Map<TopicPartition, Boolean>>();
        queue.execute(() -> {
            if (!answer.isDone()) {
                answer.complete(askIfPossible(partitions));
            }
        });
        return answer.completeOnTimeout(Map.of(), ClusterInUse.ASK_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private Map<TopicPartition, Boolean> askIfPossible(Set<TopicPartition> partitions) {
        try {
            return access.lacksLogin().orElse(false) ? Map.of() : ask(partitions);
        } catch (KafkaException e) {
            log.debug("Cannot ask {} for offsets", access, e);
            return Map.of();
        }
    }

    private Map<TopicPartition, Boolean> ask(Set<TopicPartition> partitions) {
        Map<String, Object> settings = new HashMap<>(ClusterIdQuery.SETTINGS);
        // Leaves time to repeat a request, because an instance is rejected if there is no answer.
        settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, ClusterInUse.ASK_TIMEOUT_MS);
        Admin admin = access.admin(settings);
        try {
            Map<TopicPartition, Long> starts = offsets(admin, partitions, OffsetSpec.earliest());
            Map<TopicPartition, Boolean> empty = new HashMap<>();
            offsets(admin, starts.keySet(), OffsetSpec.latest())
                    .forEach((partition, end) -> empty.put(partition, end.equals(starts.get(partition))));
            return empty;
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** Omits the partitions that have an error. */
    private Map<TopicPartition, Long> offsets(Admin admin, Set<TopicPartition> partitions, OffsetSpec spec) {
        ListOffsetsResult result =
                admin.listOffsets(partitions.stream().collect(Collectors.toMap(each -> each, any -> spec)));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : partitions) {
            try {
                offsets.put(
                        partition,
                        result.partitionResult(partition)
                                .toCompletionStage()
                                .toCompletableFuture()
                                .join()
                                .offset());
            } catch (CompletionException e) {
                log.debug("Cannot ask {} for an offset of {}: {}", access, partition, e.toString());
                if (e.getCause() instanceof AuthenticationException rejected) {
                    access.recovery().checkCredentials(Map.of());
                    throw rejected;
                }
            }
        }
        return offsets;
    }
}
