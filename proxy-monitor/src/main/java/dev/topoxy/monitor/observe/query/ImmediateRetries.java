package dev.topoxy.monitor.observe.query;

import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.util.HashMap;
import java.util.Set;

/**
 * Repeats a batch that has timed out in {@link BatchParts}. The caller waits for this, which suits a command that only
 * asks once.
 */
record ImmediateRetries<K>(BrokerQueries brokers) implements BatchIsolation<K> {

    @Override
    public <V> Answers<K, V> ask(Set<K> keys, Query<K, V> query) {
        Answers<K, V> first = query.send(brokers, keys);
        Answers<K, V> all = new Answers<>(new HashMap<>(first.values()), new HashMap<>(first.errors()));
        BatchParts<K> parts = new BatchParts<>();
        parts.add(first.timedOut());
        while (parts.hasNext()) {
            Set<K> part = parts.next();
            Answers<K, V> again =
                    query.send(brokers.within(brokers.responseTimes().lengthen(BatchParts.TIMEOUT)), part);
            parts.tried(part, again.timedOut());
            all.values().putAll(again.values());
        }
        all.errors().keySet().removeAll(all.values().keySet());
        return all;
    }
}
