package dev.topoxy.monitor.model.application;

import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.share.checkpoint.Checkpoints;
import java.util.List;
import java.util.Optional;

/**
 * The transactional ids of an application that does not use Kafka Streams. They are saved so that the proxy still knows
 * them after a restart. The proxy only learns which group a producer belongs to when the producer commits offsets in a
 * transaction. A producer that aborts all its transactions may never send such a commit again.
 */
public record ProducerCheckpoint(List<String> transactionalIds) {

    public static void register(Checkpoints checkpoints, TrafficTracker here, TrafficSource everywhere) {
        checkpoints.register(
                "producers",
                ProducerCheckpoint.class,
                name -> Optional.of(everywhere.errors(name).transactions().producers())
                        .filter(ids -> !ids.isEmpty())
                        .map(ProducerCheckpoint::new),
                (name, saved, savedAt) -> here.learnProducers(name, saved.transactionalIds));
    }
}
