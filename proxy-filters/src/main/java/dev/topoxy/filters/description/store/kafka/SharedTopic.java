package dev.topoxy.filters.description.store.kafka;

import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.filters.description.store.DescriptionStoreException;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.description.store.kafka.batch.UnreadableRecord;
import dev.topoxy.filters.support.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka topic through which proxies share data: either the topic for topology descriptions, or the topic for group
 * members and metrics. A dedicated thread creates the topic if necessary, reads it, and passes each record to a
 * {@link TopicSink}. The thread retries after every failure until {@link #close}. Thread-safe.
 *
 * <p>Only that thread creates the topic. A write never makes a broker create the topic with default settings.
 *
 * <p>The records that were read become invalid if the topic loses records, if it gets a new topic id, or if the proxied
 * cluster gets a new cluster id. For example, the reader is at offset 100, and an unclean leader election truncates the
 * partition to offset 90. New records would reuse the offsets 90 to 99. So the sink is told to forget everything, and
 * the topic is not {@link #ready} until it has been read again.
 */
public final class SharedTopic implements WritableTopic, AutoCloseable {

    /** The backoff after a failure to set up or check the topic. Each retry needs a new admin client. */
    private static final Backoff SETUP_BACKOFF = Backoff.of(250, 30_000, 0.2);

    /** The backoff after a failed poll. The consumer has a backoff of its own for connections. */
    private static final Backoff POLL_BACKOFF = Backoff.of(250, 5_000, 0.2);

    /** The backoff after a problem that only an operator can solve, such as a rejected login. */
    private static final Backoff UNUSABLE_BACKOFF = Backoff.of(15_000, 120_000, 0.2);

    /** How often a new topic may be missing before that is logged. With the backoffs, this takes several seconds. */
    private static final int MAX_MISSES_OF_NEW_TOPIC = 5;

    private static final long TRIGGER_POLL_MS = 1_000;

    private static final long CLUSTER_ID_PAUSE_MS = 100;
    /** How often to check whether a compacted topic was replaced by a new topic with the same name. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The reader counts as up to date if it had read the whole topic within this time. The time must be longer than the
     * interval at which the lag is measured.
     */
    private static final Duration UP_TO_DATE = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(SharedTopic.class);

    private final TopicSettings settings;
    private final ClusterIdentity cluster;
    private final TopicSink sink;
    private final Supplier<SharedTopicReader> readers;
    private final TopicSetup setup;
    private final SharedTopicWrites writes;
    private final ReadPositions positions = new ReadPositions();
    private final ReadingLag lag = new ReadingLag(System::nanoTime);
    private final RateLimitedLog warnings;
    private final CompletableFuture<Void> usable = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    private volatile CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile @Nullable SharedTopicReader reader;
    private volatile boolean failed;
    private volatile Optional<String> refusal = Optional.empty();
    private int missesOfNewTopic;

    /**
     * The ids of the topic that is being read and of the proxied cluster. A changed id shows that the topic or the
     * cluster was replaced under its old name.
     */
    private record Origin(Uuid topicId, String clusterId) {}

    /** Starts reading the whole topic as soon as the id of the cluster is known. */
    public SharedTopic(TopicSettings settings, ClusterIdentity cluster, TopicSink sink) {
        this(settings, cluster, sink, records -> new TopicReader(settings, records));
    }

    /**
     * Starts reading as soon as the id of the cluster is known.
     *
     * @param readers creates the reader, given the callback to which the reader must pass each record
     */
    public SharedTopic(
            TopicSettings settings,
            ClusterIdentity cluster,
            TopicSink sink,
            Function<Consumer<TopicRecord>, SharedTopicReader> readers) {
        this.readers = () -> readers.apply(this::pass);
        this.cluster = cluster;
        this.settings = settings;
        this.sink = sink;
        this.warnings = new RateLimitedLog(log, settings.purpose().warningInterval());
        this.setup = new TopicSetup(settings);
        this.writes = new SharedTopicWrites(settings, sink, positions, () -> refusal.isPresent(), () -> failed = true);
        this.thread = new Thread(this::run, "topology-topic");
        thread.setDaemon(true);
        cluster.startClient(thread::start);
    }

    /**
     * Waits until the topic has been found or created. Gives up after the timeout if the cluster cannot be reached.
     *
     * @throws TopicUnusableException if the topic cannot be used until an operator changes the topic or the permissions
     */
    void awaitUsable(long timeoutMs) throws TopicUnusableException {
        try {
            usable.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicUnusableException unusable) {
                throw unusable;
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            log.warn(
                    "Topic {} could not be reached within {} ms. Topology descriptions are unavailable until the"
                            + " connection succeeds. Other traffic is not affected.",
                    settings.topic(),
                    timeoutMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns a future that completes when the sink has received all records that were in the topic when reading last
     * started. The future fails if this object is closed first.
     */
    @Override
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /** Writes a record and waits until it has been read back; see {@link SharedTopicWrites#write}. */
    @Override
    public CompletableFuture<TopicRecord> write(ProducerRecord<String, byte[]> record) {
        return writes.write(record);
    }

    /**
     * Writes a record without waiting until it has been read back.
     *
     * @return the written record. Fails like {@link TopicWriter#write}
     */
    public CompletableFuture<TopicRecord> send(ProducerRecord<String, byte[]> record) {
        return writes.send(record);
    }

    /**
     * Returns why the topic or the login cannot be used, or why writes fail, and how to fix that. Empty if no such problem
     * is known. Earlier writes do not count while the topic is read again, because it may be a new one.
     */
    Optional<String> outage() {
        return refusal.or(() -> ready.isDone() ? writes.outage() : Optional.empty());
    }

    boolean isInProxiedCluster() {
        return settings.isInProxiedCluster();
    }

    @Override
    public String name() {
        return settings.topic();
    }

    /** Returns the maximum record size of the topic, for use in a message. */
    CompletableFuture<String> maxMessageBytes() {
        return TopicSetup.maxMessageBytes(settings);
    }

    /** Returns how far this process lags behind the topic. */
    TopologyHistory.Lag lag() {
        return lag.current();
    }

    /** Returns whether all records of the topic had been read a few seconds ago. */
    boolean isUpToDate() {
        return lag().complete().compareTo(UP_TO_DATE) < 0;
    }

    /**
     * Returns the time that the broker gives a new record. Compare it with the timestamps of other records before
     * deleting them, because this proxy's clock may be wrong.
     *
     * @return a future that fails like {@link #write}, and also if later records may not have been read
     */
    @Override
    public CompletableFuture<Instant> brokerTime() {
        return write(new ProducerRecord<>(name(), SharedTopicWrites.CLOCK, null))
                .thenApply(written -> {
                    if (!isUpToDate()) {
                        throw new DescriptionStoreException("Topic " + name() + " has records that were not read yet.");
                    }
                    return Instant.ofEpochMilli(written.timestampMs());
                });
    }

    private void run() {
        var retries = new RetrySchedule(SETUP_BACKOFF, System::nanoTime);
        var refusals = new RetrySchedule(UNUSABLE_BACKOFF, System::nanoTime);
        Optional<Origin> before = Optional.empty();
        boolean truncated = false;
        while (!isClosed()) {
            int generation = settings.access().recovery().generation();
            int trigger = settings.access().recovery().retryTrigger();
            try (setup) {
                Uuid id = setUp();
                if (before.filter(known -> known.topicId.equals(id)).isEmpty()) {
                    setup.proxiedClusterId().ifPresent(cluster::learnId);
                }
                refusal = Optional.empty();
                usable.complete(null);
                awaitClusterId();
                var origin = new Origin(id, cluster.id());
                if (truncated || (before.isPresent() && !before.get().equals(origin))) {
                    startOver();
                }
                truncated = false;
                before = Optional.of(origin);
                follow(origin, generation);
            } catch (TopicUnusableException e) {
                refusal = Optional.ofNullable(e.getMessage());
                usable.completeExceptionally(e);
                warn(e);
                if (e.getCause() instanceof AuthenticationException) {
                    settings.access().recovery().checkCredentials(settings.admin());
                }
                backOff(trigger, refusals.failed());
                continue;
            } catch (OffsetOutOfRangeException e) {
                // The topic has lost records, for example in an unclean leader election. New records can reuse the
                // offsets of the lost records.
                truncated = true;
                warn(e);
            } catch (ExecutionException | RuntimeException e) {
                searchForBrokers();
                warn(e);
            } catch (InterruptedException e) {
                return;
            }
            backOff(trigger, retries.failed());
        }
    }

    /**
     * Finds or creates the topic, and returns its id. The first write usually connects the producer. But if this step takes
     * longer than a write may wait, so will the producer, and it connects now.
     */
    private Uuid setUp() throws TopicUnusableException, ExecutionException, InterruptedException {
        long start = System.nanoTime();
        Uuid id = setup.ensure();
        if (System.nanoTime() - start > settings.maxBlock().toNanos()) {
            writes.connect();
        }
        return id;
    }

    /** Waits after a failure, but only until the credentials, certificates or brokers have changed. */
    private void backOff(int trigger, long ms) {
        long leftMs = ms;
        do {
            pause(Math.min(leftMs, TRIGGER_POLL_MS));
            leftMs -= TRIGGER_POLL_MS;
        } while (leftMs > 0 && !isClosed() && settings.access().recovery().retryTrigger() == trigger);
    }

    private void startOver() {
        // Writes wait until the topic has been read again. Otherwise they would treat a key as unused, and overwrite a
        // record that has not been read yet.
        if (ready.isDone()) {
            ready = new CompletableFuture<>();
        }
        failReadyIfClosed();
        positions.startOver();
        sink.startOver();
    }

    private void failReadyIfClosed() {
        if (isClosed()) {
            ready.completeExceptionally(new IllegalStateException("closed"));
        }
    }

    private void awaitClusterId() {
        for (long waitedMs = 0; cluster.id().isEmpty() && !isClosed(); waitedMs += CLUSTER_ID_PAUSE_MS) {
            if (waitedMs > settings.startTimeoutMs()) {
                warnings.warn(
                        "id",
                        "The id of the proxied cluster is unknown until a client connects, so the {} in topic {} are"
                                + " not available yet. To avoid this, set {} in plugin.config.",
                        settings.purpose().content(),
                        settings.topic(),
                        TopicSettings.CLUSTER_ID);
            }
            pause(CLUSTER_ID_PAUSE_MS);
        }
    }

    /**
     * Reads records until this object is closed, or until the topic id or the id of the proxied cluster differs from
     * {@code origin}, or until the clients must be replaced because their generation has ended.
     *
     * @throws OffsetOutOfRangeException if the topic has lost records
     * @throws AuthenticationException if the login or the TLS handshake failed. The caller must create a new client,
     *     because only a new client reads renewed key files.
     */
    private void follow(Origin origin, int generation) throws InterruptedException {
        long start = System.nanoTime();
        long checkedAt = start;
        var checks = new RetrySchedule(SETUP_BACKOFF, System::nanoTime);
        var polls = new RetrySchedule(POLL_BACKOFF, System::nanoTime);
        boolean readAll = false;
        releaseAdminUnlessWatching();
        try (SharedTopicReader opened = readers.get()) {
            reader = opened;
            while (!isClosed()
                    && cluster.id().equals(origin.clusterId)
                    && settings.access().recovery().generation() == generation) {
                settings.access().recovery().checkChangedCredentials(settings.admin());
                if ((failed && checks.isDue()) || (isWatching() && System.nanoTime() - checkedAt > CHECK_NANOS)) {
                    boolean afterFailure = failed;
                    failed = false;
                    if (isGone(origin.topicId)) {
                        return;
                    }
                    if (afterFailure) {
                        checks.failed();
                    }
                    checkedAt = System.nanoTime();
                    if (readAll && sink.shouldReread()) {
                        opened.startOver();
                        readAll = false;
                    }
                }
                try {
                    if (opened.poll() && !readAll) {
                        readAll = true;
                        sink.readAll();
                        if (ready.complete(null)) {
                            log.info(
                                    "Topic {} has been read in {} ms",
                                    settings.topic(),
                                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
                        }
                    }
                    lag.update(() -> unread(opened));
                } catch (WakeupException e) {
                    return;
                } catch (OffsetOutOfRangeException | AuthenticationException e) {
                    throw e;
                } catch (KafkaException e) {
                    // Check the topic after any failure except a timeout: brokers that do not respond would not answer
                    // the check either.
                    if (e instanceof org.apache.kafka.common.errors.TimeoutException) {
                        searchForBrokers();
                    } else {
                        failed = true;
                    }
                    warn(e);
                    pause(polls.failed());
                }
            }
        }
    }

    /** Measures the lag. Only this shows that a leader is silent, because a poll then just returns no records. */
    private OptionalLong unread(SharedTopicReader opened) {
        OptionalLong unread = opened.unread();
        // The reader of the fleet topic never measures its lag.
        if (isWatching() && unread.isEmpty() && !isUpToDate()) {
            searchForBrokers();
        }
        return unread;
    }

    private void searchForBrokers() {
        settings.access().recovery().searchForBrokers(settings.admin());
    }

    /**
     * Returns whether the topic is checked regularly. A consumer notices a missing topic, but does not always notice
     * that the topic was deleted and created again. Only the compacted topic is checked, because only its old records
     * are still needed.
     */
    private boolean isWatching() {
        return settings.purpose().retention().isEmpty();
    }

    private void releaseAdminUnlessWatching() {
        if (!isWatching()) {
            setup.close();
        }
    }

    private boolean isGone(Uuid id) throws InterruptedException {
        try {
            boolean exists = setup.exists(id);
            releaseAdminUnlessWatching();
            return !exists;
        } catch (TopicUnusableException | ExecutionException | KafkaException e) {
            setup.close();
            warn(e);
            return false;
        }
    }

    private void pass(TopicRecord record) {
        try {
            if (positions.isRead(record.partition(), record.offset())) {
                sink.readAgain(record);
            } else {
                sink.read(record);
            }
        } catch (KafkaException retriable) {
            throw retriable;
        } catch (RuntimeException e) {
            if (isClosed()) {
                throw e;
            }
            // The record would fail again, and no later record would ever be read.
            new UnreadableRecord(name(), record.partition(), record.offset(), Optional.of(record.key()), e.toString())
                    .warn();
        }
        positions.read(record.partition(), record.offset());
    }

    private void warn(Exception failure) {
        Throwable cause =
                failure instanceof ExecutionException && failure.getCause() != null ? failure.getCause() : failure;
        if (isStillBeingCreated(cause)) {
            log.debug("Not all brokers know topic {} yet. Retrying: {}", settings.topic(), cause.toString());
        } else if (!isClosed()) {
            warnings.warn(
                    cause.getClass().getName(),
                    "Cannot read {} from topic {}. Retrying: {}",
                    settings.purpose().content(),
                    settings.topic(),
                    cause instanceof TopicUnusableException ? String.valueOf(cause.getMessage()) : cause.toString());
        }
    }

    /** Brokers learn of a new topic a moment after the controller has created it, for this proxy or for another. */
    private boolean isStillBeingCreated(Throwable failure) {
        return (failure instanceof UnknownTopicOrPartitionException || failure instanceof TopicExistsException)
                && !ready.isDone()
                && ++missesOfNewTopic <= MAX_MISSES_OF_NEW_TOPIC;
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void pause(long ms) {
        try {
            boolean unused = closed.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes the clients. Takes a few seconds at most, even if the brokers do not respond. */
    @Override
    public void close() {
        closed.countDown();
        failReadyIfClosed();
        SharedTopicReader open = reader;
        if (open != null) {
            open.wakeUp();
        }
        writes.close();
        try {
            thread.join(2_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Unlike a reader, an admin client that waits for the brokers cannot be woken up.
        thread.interrupt();
    }
}
