package dev.topoxy.monitor.observe.query;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.core.log.LogText;
import dev.topoxy.filters.support.Backoff;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.filters.support.TaskQueue;
import dev.topoxy.monitor.observe.query.BrokerQueries.Answers;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the keys that have timed out away from later batches, until a probe in the background gets an answer for them.
 *
 * <p>Kafka's admin client sends each broker one request at a time, and a broker responds for all keys of a request at
 * once. So one key that hangs holds up its batch, and every other query to that broker. Therefore:
 *
 * <ul>
 *   <li>A batch only gets the {@link IsolatedQueries#BATCH_TIMEOUT}, and the keys that time out are held.
 *   <li>A held key fails at once with a {@link NoResponseException}, and the brokers are not asked.
 *   <li>Probes use separate connections. They first ask for {@link BatchParts} of the held keys, which releases those
 *       that have only shared a request with a hanging key. They then ask for all held keys with the full timeout and a
 *       growing pause.
 *   <li>The timeouts of batches and parts follow the brokers' {@link ResponseTimes}.
 *   <li>While no broker responds, no key is held.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class Quarantine<K> implements BatchIsolation<K> {
    private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

    /** If this many parts time out before any is answered, the brokers may be too slow for the timeout of a part. */
    private static final int FIRST_PARTS = 4;

    private static final Backoff BETWEEN_PROBES = Backoff.of(2_000, 15_000, 0);

    /** A key that is released sooner is not logged, because the election of a leader may take that long. */
    private static final Duration LOGGED_AFTER = Duration.ofSeconds(10);

    /** A key that no batch has contained for this long is no longer probed. */
    private static final Duration UNWANTED_AFTER = Duration.ofMinutes(2);

    /** What the quarantines of a cluster share. */
    record Context(String cluster, BrokerQueries brokers, TaskQueue probes, HeapShare share, LongSupplier nanoTime) {}

    private record Held(String reason, long since, boolean isLogged) {}

    private final Context context;
    private final String subject;
    private final Function<K, String> defaultReason;
    private final Query<K, ?> probe;
    private final BoundedMap<K, Held> held;

    private final BatchParts<K> parts = new BatchParts<>();
    private int fullProbes;

    /** Identifies the probe that was scheduled last, which replaces the earlier ones. */
    private long nextProbe;

    /**
     * Creates an empty quarantine.
     *
     * @param subject what the query asks for, such as "the committed offsets"
     * @param defaultReason says that a key gets no response, until a probe has found out more
     */
    Quarantine(Context context, String subject, Function<K, String> defaultReason, Query<K, ?> probe) {
        this.context = context;
        this.subject = subject;
        this.defaultReason = defaultReason;
        this.probe = probe;
        held = new BoundedMap<>(context.share, UNWANTED_AFTER, context.nanoTime);
    }

    @Override
    public <V> Answers<K, V> ask(Set<K> keys, Query<K, V> query) {
        return askResponsive(keys, free -> {
            long start = now();
            Duration timeout = lengthen(IsolatedQueries.BATCH_TIMEOUT);
            Answers<K, V> answers = query.send(context.brokers.within(timeout), free);
            Set<K> timedOut = answers.timedOut();
            // If the brokers have turned slow during the batch, no key is at fault.
            boolean hadItsTime = !timeout.equals(IsolatedQueries.BATCH_TIMEOUT)
                    || timeout.equals(lengthen(IsolatedQueries.BATCH_TIMEOUT));
            if (!timedOut.isEmpty()
                    && hadItsTime
                    && context.brokers.whyUnavailable().isEmpty()) {
                hold(timedOut, hasWaitedSince(start));
            }
            Map<K, Throwable> errors = new HashMap<>(answers.errors());
            timedOut.forEach(key -> errors.put(key, new NoResponseException(defaultReason.apply(key))));
            return new Answers<>(answers.values(), errors, answers.late());
        });
    }

    private Duration lengthen(Duration timeout) {
        return context.brokers.responseTimes().lengthen(timeout);
    }

    @Override
    public <V> Answers<K, V> askResponsive(Set<K> keys, Function<Set<K>, Answers<K, V>> query) {
        if (context.brokers.whyUnavailable().isPresent()) {
            // No key is at fault, and only a query makes the client connect again.
            held.clear();
        }
        Map<K, Throwable> errors = new HashMap<>();
        Set<K> free = new HashSet<>();
        for (K key : keys) {
            Held known = held.use(key);
            if (known == null) {
                free.add(key);
            } else {
                errors.put(key, new NoResponseException(known.reason));
            }
        }
        Answers<K, V> answers = query.apply(free);
        if (!free.isEmpty() && !answers.wasAsked()) {
            // The brokers cannot be asked. With the errors of the held keys, this would look like a complete result.
            return answers;
        }
        errors.putAll(answers.errors());
        return new Answers<>(answers.values(), errors, answers.late());
    }

    /**
     * Returns whether a query was kept waiting. The admin client also reports a timeout if it gives up at once, as for a
     * partition without a leader. Such a key holds up no other key.
     */
    private boolean hasWaitedSince(long start) {
        return now() - start > BatchParts.TIMEOUT.toNanos() / 2;
    }

    private synchronized void hold(Set<K> timedOut, boolean hasWaited) {
        timedOut.forEach(key -> held.tryPutQuietly(key, new Held(defaultReason.apply(key), now(), false)));
        if (hasWaited) {
            parts.resumeWith(Set.copyOf(held.keys()));
            parts.add(timedOut);
            parts.pauseAfterTimeouts(FIRST_PARTS);
        }
        fullProbes = 0;
        scheduleProbe(Duration.ZERO);
    }

    private synchronized void scheduleProbe(Duration delay) {
        long id = ++nextProbe;
        context.probes.schedule(delay, () -> probe(id));
    }

    private void probe(long id) {
        Set<K> keys;
        boolean isPart;
        synchronized (this) {
            if (id != nextProbe) {
                return;
            }
            isPart = parts.hasNext();
            keys = isPart ? parts.next() : Set.copyOf(held.keys());
        }
        if (keys.isEmpty()) {
            return;
        }
        BrokerQueries separate = context.brokers.separately();
        long start = now();
        Answers<K, ?> answers = Answers.notAsked();
        try {
            answers = probe.send(isPart ? separate.within(lengthen(BatchParts.TIMEOUT)) : separate, keys);
        } finally {
            probeEnded(id, keys, answers, isPart, hasWaitedSince(start));
        }
    }

    /** Releases every key that has not timed out again, also if the probe could not be sent. */
    private synchronized void probeEnded(
            long id, Set<K> keys, Answers<K, ?> answers, boolean isPart, boolean hasWaited) {
        Set<K> timedOut = answers.timedOut();
        keys.stream().filter(key -> !timedOut.contains(key)).forEach(held::remove);
        if (isPart) {
            parts.tried(keys, hasWaited ? timedOut : Set.of());
        } else {
            Set<K> stillHeld = Set.copyOf(held.keys());
            parts.resumeWith(stillHeld);
            if (hasWaited && !parts.hasNext()) {
                // A key that has recovered may share its request with one that still hangs.
                parts.add(stillHeld);
            }
            explain(answers);
        }
        if (id == nextProbe) {
            scheduleProbe(isPart ? Duration.ZERO : Duration.ofMillis(BETWEEN_PROBES.delayMs(fullProbes++)));
        }
    }

    /** Keeps the reasons that a probe has found, and logs each key once. */
    private void explain(Answers<K, ?> answers) {
        Map<K, Held> news = new HashMap<>();
        answers.errors()
                .forEach((key, error) -> held.find(key).ifPresent(before -> {
                    Held after = new Held(
                            error instanceof NoResponseException found ? found.reason() : before.reason,
                            before.since,
                            now() - before.since >= LOGGED_AFTER.toNanos());
                    // Storing the same value again would keep the key from expiring.
                    if (!after.equals(before)) {
                        held.tryPutQuietly(key, after);
                    }
                    if (after.isLogged && !before.isLogged) {
                        news.put(key, after);
                    }
                }));
        List<K> keys = news.keySet().stream()
                .sorted(Comparator.comparing(Object::toString))
                .toList();
        keys.stream()
                .limit(1)
                .map(news::get)
                .forEach(first -> log.warn(
                        "Cannot get {} of {} from cluster {}. {} Other applications are still monitored.",
                        subject,
                        HumanReadable.names(keys.stream()
                                .map(key -> LogText.quoted(key.toString()))
                                .toList()),
                        context.cluster,
                        LogText.escape(first.reason)));
    }

    private long now() {
        return context.nanoTime.getAsLong();
    }
}
