package dev.topoxy.testkit.incident;

import dev.topoxy.testkit.broker.KafkaBroker;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;

/** Asks the brokers about all recorded applications once per second. */
final class TruthPoller implements AutoCloseable {

    private final KafkaCluster cluster;
    private final Set<Recorder> recorders = ConcurrentHashMap.newKeySet();
    private final Map<Integer, RawClient> clients = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> polling;

    TruthPoller(KafkaCluster cluster) {
        this.cluster = cluster;
        polling = timer.scheduleWithFixedDelay(this::poll, 0, 900, TimeUnit.MILLISECONDS);
    }

    void add(Recorder recorder) {
        recorders.add(recorder);
    }

    /** Stops asking about an application. Throws if its truth has gaps, because a poll has thrown. */
    void remove(Recorder recorder) throws ExecutionException, InterruptedException {
        recorders.remove(recorder);
        if (polling.isDone()) {
            polling.get();
        }
    }

    private void poll() {
        List<Recorder> asking = List.copyOf(recorders);
        if (asking.isEmpty()) {
            return;
        }
        for (KafkaBroker broker : cluster.brokers()) {
            if (broker.isResponsive()) {
                connect(broker);
            } else {
                Utils.closeQuietly(clients.remove(broker.nodeId()), "client");
            }
        }
        BrokerSurvey survey = new BrokerSurvey(
                clients, asking.stream().map(recorder -> recorder.application).toList());
        asking.forEach(recorder -> recorder.update(at -> survey.truth(at, recorder.application, recorder::owns)));
    }

    private void connect(KafkaBroker broker) {
        try {
            if (!clients.containsKey(broker.nodeId())) {
                clients.put(broker.nodeId(), RawClient.connect(broker.address(KafkaBroker.INTERNAL)));
            }
        } catch (IOException e) {
            // The broker is still starting, and counts as down.
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        clients.values().forEach(client -> Utils.closeQuietly(client, "client"));
    }
}
