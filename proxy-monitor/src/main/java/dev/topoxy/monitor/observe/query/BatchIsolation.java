package dev.topoxy.monitor.observe.query;

import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.util.Set;
import java.util.function.Function;

/**
 * Sends one kind of batched query so that the keys without a response do not cost the other keys their answers.
 *
 * @param <K> a group id or a partition
 */
interface BatchIsolation<K> {

    /** A query that can be sent for any part of its keys. */
    interface Query<K, V> {
        Answers<K, V> send(BrokerQueries brokers, Set<K> keys);
    }

    /** Returns the answers for the keys. Blocks. */
    <V> Answers<K, V> ask(Set<K> keys, Query<K, V> query);

    /** Sends a query with its own timeout, and only leaves out the keys that are known not to respond. Blocks. */
    default <V> Answers<K, V> askResponsive(Set<K> keys, Function<Set<K>, Answers<K, V>> query) {
        return query.apply(keys);
    }
}
