package dev.topoxy.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.topoxy.filters.description.store.kafka.ClusterIdentity;
import dev.topoxy.filters.support.KafkaAccess;
import dev.topoxy.monitor.observe.telemetry.TelemetrySettings;
import dev.topoxy.monitor.share.transport.FleetTopic;
import dev.topoxy.monitor.share.transport.FleetTransport;
import dev.topoxy.monitor.share.transport.GroupSubscription;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.kafka.common.Uuid;

/**
 * The other sidecars in the fleet of a real one. Each sends the latest summary of the real one, with its own ids. They
 * only write, since what they would read is measured at the real one.
 */
final class SimulatedFleet implements AutoCloseable {

    static final int INSTANCES = 5;

    /** Size of the version and the id of the proxy, which precede the deflated part of a summary. */
    private static final int HEADER_BYTES = 17;

    /** The id is that of the proxy and of its member. */
    private record Sidecar(String group, int instance, Uuid id) {}

    private final MeasuredSidecar real;
    private final List<Sidecar> sidecars = new ArrayList<>();
    private final FleetTransport topic;
    private volatile byte[] model = new byte[0];
    private volatile int instances = INSTANCES - 1;
    private int next;

    /**
     * Creates a fleet in which the last instance of each application has not started yet.
     *
     * @param groups all applications, whose names have the same length
     */
    SimulatedFleet(MeasuredSidecar real, List<String> groups, Map<String, String> store, String broker) {
        this.real = real;
        for (String group : groups) {
            for (int instance = group.equals(real.group()) ? 1 : 0; instance < INSTANCES; instance++) {
                sidecars.add(new Sidecar(group, instance, Uuid.randomUuid()));
            }
        }
        Collections.shuffle(sidecars, new Random(1));
        topic = FleetTopic.open(
                        store,
                        new ClusterIdentity(KafkaAccess.plain(broker)),
                        true,
                        TelemetrySettings.DEFAULT_INTERVAL,
                        new Imitator())
                .orElseThrow();
    }

    /** Keeps the latest summary of the real sidecar, which is the first one to send. */
    private final class Imitator implements FleetTransport.Receiver {

        @Override
        public GroupSubscription subscription() {
            return GroupSubscription.in(Set.of(real.group()));
        }

        @Override
        public void receive(String groupId, byte[] message) {
            if (model.length == 0 || Arrays.equals(model, 0, HEADER_BYTES, message, 0, HEADER_BYTES)) {
                model = message;
            }
        }
    }

    boolean isSending() {
        return model.length > 0;
    }

    void startLastInstances() {
        instances = INSTANCES;
    }

    int size() {
        return sidecars.size();
    }

    /** Lets the next sidecar send its summary. Only one thread may call this. */
    void sendNext() throws IOException, InterruptedException {
        Sidecar sidecar = sidecars.get(next++ % sidecars.size());
        if (isSending() && sidecar.instance() < instances) {
            topic.send(sidecar.group(), summaryOf(sidecar, model));
            topic.flush();
        }
    }

    private byte[] summaryOf(Sidecar sidecar, byte[] original) throws IOException {
        String fields;
        try (var in = new InflaterInputStream(new ByteArrayInputStream(original, HEADER_BYTES, original.length))) {
            fields = new String(in.readAllBytes(), ISO_8859_1);
        }
        ByteArrayOutputStream summary = new ByteArrayOutputStream();
        summary.writeBytes(ByteBuffer.allocate(HEADER_BYTES)
                .put(original[0])
                .putLong(sidecar.id().getMostSignificantBits())
                .putLong(sidecar.id().getLeastSignificantBits())
                .array());
        try (var out = new DeflaterOutputStream(summary)) {
            out.write(fields.replace(real.memberId(), sidecar.id().toString())
                    .replace(real.group(), sidecar.group())
                    .getBytes(ISO_8859_1));
        }
        return summary.toByteArray();
    }

    @Override
    public void close() {
        topic.close();
    }
}
