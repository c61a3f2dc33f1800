package dev.topoxy.testkit.topics;

import java.util.Set;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorContext;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorSupplier;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

/** Handwritten logic with a store of numbers. A topology's description does not show what it does. */
@SuppressWarnings("NullAway.Init") // set by init
final class StatefulProcessor implements FixedKeyProcessor<String, String, String> {

    private static final String STORE = "remembered";

    private final Shape.Logic logic;
    private FixedKeyProcessorContext<String, String> context;
    private KeyValueStore<String, Long> store;

    private StatefulProcessor(Shape.Logic logic) {
        this.logic = logic;
    }

    static FixedKeyProcessorSupplier<String, String, String> of(Shape shape) {
        KeyValueBytesStoreSupplier bytes =
                shape.has(Trait.ROCKSDB) ? Stores.persistentKeyValueStore(STORE) : Stores.inMemoryKeyValueStore(STORE);
        Set<StoreBuilder<?>> stores = Set.of(Stores.keyValueStoreBuilder(bytes, Serdes.String(), Serdes.Long()));
        return new FixedKeyProcessorSupplier<>() {
            @Override
            public FixedKeyProcessor<String, String, String> get() {
                return new StatefulProcessor(shape.logic());
            }

            @Override
            public Set<StoreBuilder<?>> stores() {
                return stores;
            }
        };
    }

    @Override
    public void init(FixedKeyProcessorContext<String, String> given) {
        context = given;
        store = given.getStateStore(STORE);
    }

    @Override
    public void process(FixedKeyRecord<String, String> record) {
        if (logic == Shape.Logic.INTERVAL) {
            addInterval(record);
        } else {
            skipIfSeen(record);
        }
    }

    private void addInterval(FixedKeyRecord<String, String> record) {
        Long previous = store.get(record.key());
        store.put(record.key(), record.timestamp());
        context.forward(
                record.withValue(record.value() + "=" + (previous == null ? "" : record.timestamp() - previous)));
    }

    private void skipIfSeen(FixedKeyRecord<String, String> record) {
        long offset = context.recordMetadata().orElseThrow().offset();
        Long last = store.get("offset");
        if (last == null || offset > last) {
            store.put("offset", offset);
            context.forward(record.withValue(record.value() + "="));
        }
    }
}
