package dev.topoxy.filters.description.store.kafka.batch;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Creates a Kafka consumer that reads each record batch with a {@link BatchReader}. The consumer returns an
 * {@link UnreadableRecord} in the place of what cannot be read, and continues after it.
 *
 * <p>A consumer has no setting for this. So this class wraps the consumer's network client by reflection, and replaces
 * the batches of each Fetch response. The consumer only looks at a response after the network client's poll has
 * returned.
 *
 * <p>A record may decompress to a tenth of the heap, but at least to 9 MiB and at most to 128 MiB. A history that does
 * not fit into the heap cannot be read.
 */
public final class BoundedConsumer {

    private BoundedConsumer() {}

    /** Learns which offsets hold a transaction marker. A consumer skips them silently, like those of deleted records. */
    public interface MarkerListener {
        /** Is called by the polling thread for each marker that is fetched, so perhaps more than once. */
        void onMarker(int partition, long offset);
    }

    /** Creates a consumer like {@code new KafkaConsumer<>(settings)}, for partitions that are assigned manually. */
    public static <K, V> KafkaConsumer<K, V> create(Map<String, Object> settings) {
        return reportingMarkers(settings, (partition, offset) -> {});
    }

    /** Like {@link #create}, for a consumer of a single topic. */
    public static <K, V> KafkaConsumer<K, V> reportingMarkers(Map<String, Object> settings, MarkerListener markers) {
        Map<String, Object> classic = new HashMap<>(settings);
        // The protocol selects the consumer's implementation, even without a group.
        classic.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "classic");
        // BatchReader checks the checksums. The consumer would stop at a wrong one.
        classic.put(ConsumerConfig.CHECK_CRCS_CONFIG, false);
        var consumer = new KafkaConsumer<K, V>(classic);
        try {
            Object delegate = field(consumer, "delegate").get(consumer);
            Object network = field(delegate, "client").get(delegate);
            Field client = field(network, "client");
            client.set(network, bounded((KafkaClient) client.get(network), markers));
            return consumer;
        } catch (ReflectiveOperationException e) {
            consumer.close();
            throw new IllegalStateException("This version of kafka-clients is not the one that Topoxy needs", e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static KafkaClient bounded(KafkaClient client, MarkerListener markers) {
        return overriding(KafkaClient.class, client, "poll", arguments -> {
            List<ClientResponse> responses = client.poll((long) arguments[0], (long) arguments[1]);
            for (ClientResponse response : responses) {
                if (response.responseBody() instanceof FetchResponse fetch) {
                    fetch.data().responses().forEach(topic -> replaceRecords(topic, markers));
                }
            }
            return responses;
        });
    }

    private static void replaceRecords(FetchableTopicResponse topic, MarkerListener markers) {
        for (PartitionData partition : topic.partitions()) {
            if (partition.records() instanceof MemoryRecords records && records.sizeInBytes() > 0) {
                LongConsumer onMarker = offset -> markers.onMarker(partition.partitionIndex(), offset);
                partition.setRecords(overriding(Records.class, records, "batches", none -> batches(records, onMarker)));
            }
        }
    }

    private static List<RecordBatch> batches(MemoryRecords records, LongConsumer onMarker) {
        List<RecordBatch> batches = new ArrayList<>();
        ByteBuffer rest = records.buffer();
        for (RecordBatch batch : records.batches()) {
            if (batch.isControlBatch()) {
                onMarker.accept(batch.baseOffset());
            }
            ByteBuffer bytes = Blocks.take(rest, batch.sizeInBytes());
            batches.add(
                    overriding(RecordBatch.class, batch, "streamingIterator", any -> new BatchReader(batch, bytes)));
        }
        return batches;
    }

    /** Returns an object that passes all calls on to the target, except for those of one method. */
    private static <T> T overriding(Class<T> type, T target, String name, Function<Object[], Object> replacement) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            try {
                return method.getName().equals(name) ? replacement.apply(arguments) : method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
