package dev.topoxy.testkit.incident;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;

/** Copies the input of a scene in a JVM that only has Kafka Streams. Some values make it fail or hang. */
public final class FragileCopy implements Function<String, Topology> {

    static final String POISON = "poison";
    static final String SLOW = "slow";

    /** Each value with this prefix fails once in a process. */
    static final String FLAKY = "flaky-";

    private static final Set<String> FAILED = ConcurrentHashMap.newKeySet();

    /** Longer than the default timeout of a transaction. */
    static final Duration DELAY = Duration.ofSeconds(15);

    @Override
    public Topology apply(String id) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in." + id)
                .flatMapValues(value -> value.equals(SLOW) ? List.of("first write", value) : List.of(value))
                .peek((key, value) -> process(value))
                .to("out." + id);
        return builder.build();
    }

    private static void process(String value) {
        if (value.equals(POISON) || (value.startsWith(FLAKY) && FAILED.add(value))) {
            throw new IllegalArgumentException("Invalid record");
        }
        if (value.equals(SLOW)) {
            try {
                Thread.sleep(DELAY.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
