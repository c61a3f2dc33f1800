package dev.topoxy.filters.client;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.sasl.Credentials;
import dev.topoxy.core.sasl.CredentialsVersion;
import dev.topoxy.filters.support.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates to a few brokers in the background when one of Topoxy's own Kafka clients has failed, and tells the
 * {@link Credentials} the outcome, so that they are renewed. Repeats this until the brokers accept what the files say, or
 * the credentials are abandoned. Thread-safe.
 *
 * <p>The clients cannot do that themselves. A Kafka client keeps the credentials that it was created with, and only times
 * out if a broker rejects them by closing the connection.
 *
 * <p>Failed attempts can lock an account. So credentials that no broker has accepted get one attempt after each backoff,
 * until they change.
 *
 * <p>That backoff grows to about two minutes. A changed password, secret or keytab is tried within a minute.
 */
final class CredentialsCheck {

    static final Duration PAUSE = Duration.ofSeconds(15);

    /** With the {@link #PAUSE}, credentials that the brokers learn late are in use within two minutes. */
    private static final Backoff REJECTED = Backoff.of(30_000, 105_000, 0.2);

    private static final int MAX_BROKERS = 3;

    private static final Logger log = LoggerFactory.getLogger(CredentialsCheck.class);

    enum Outcome {
        ACCEPTED,
        FAILED,

        /** The attempt says nothing about the credentials, as after a failed TLS handshake. */
        UNKNOWN
    }

    /** The brokers of a client. All methods may block. */
    interface Brokers {

        List<HostPort> addresses();

        boolean isReachable(HostPort broker);

        Outcome authenticate(HostPort broker, Map<String, Object> sasl);
    }

    /**
     * Checks in a row in which the same credentials have failed, and no broker has accepted them.
     *
     * @param fingerprint see {@link Credentials#fingerprint}
     */
    private record Rejections(int fingerprint, int count, long retryAtNanos) {}

    private final Credentials credentials;
    private final LongSupplier nanoTime;
    private final Executor afterPause;
    private final AtomicInteger recoveries = new AtomicInteger();

    /** The brokers that have not accepted the credentials since they rejected them. Only the running check uses this. */
    private final Set<HostPort> failing = new HashSet<>();

    /** Only the running check uses this. */
    private @Nullable Rejections rejections;

    private @Nullable Brokers requested;
    private CompletableFuture<Void> notRejected = new CompletableFuture<>();
    private boolean isRunning;
    private long nextCheckNanos;
    private volatile long nextLookAtFilesNanos;

    CredentialsCheck(Credentials credentials) {
        this(
                credentials,
                System::nanoTime,
                CompletableFuture.delayedExecutor(PAUSE.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
    }

    /** @param afterPause runs a task, which does not block, when a {@link #PAUSE} has passed */
    CredentialsCheck(Credentials credentials, LongSupplier nanoTime, Executor afterPause) {
        this.credentials = credentials;
        this.nanoTime = nanoTime;
        this.afterPause = afterPause;
        nextCheckNanos = nanoTime.getAsLong();
        nextLookAtFilesNanos = nextCheckNanos;
    }

    /** Starts a check. If one runs or has just ended, starts it after the {@link #PAUSE}. Does not block. */
    synchronized void request(Brokers brokers) {
        requested = brokers;
        startIfDue();
    }

    /** Like {@link #request}. The future completes after the next check that leaves the credentials out of a backoff. */
    synchronized CompletableFuture<Void> requestAndAwait(Brokers brokers) {
        request(brokers);
        return notRejected;
    }

    private synchronized void startIfDue() {
        Brokers brokers = requested;
        if (brokers != null && !isRunning && nanoTime.getAsLong() - nextCheckNanos >= 0 && !credentials.isAbandoned()) {
            requested = null;
            isRunning = true;
            var thread = new Thread(() -> run(brokers), "credentials-check");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Returns a number that changes when the credentials are replaced, or are accepted again after a rejection. */
    int generation() {
        return credentials.generation() + recoveries.get();
    }

    /** Requests a check if the files have changed. Looks at them at most once in a {@link #PAUSE}, and may then block. */
    void requestIfChanged(Supplier<Brokers> brokers) {
        long now = nanoTime.getAsLong();
        if (now - nextLookAtFilesNanos >= 0) {
            nextLookAtFilesNanos = now + PAUSE.toNanos();
            if (hasChangeToJudge()) {
                request(brokers.get());
            }
        }
    }

    private boolean hasChangeToJudge() {
        return credentials.isBehindFiles() || credentials.hasChangedFiles();
    }

    private void run(Brokers brokers) {
        credentials.retain();
        try {
            checkUnlessRejected(brokers);
        } catch (IOException | KafkaException e) {
            log.debug("Cannot check the credentials", e);
        } finally {
            credentials.release();
            end(brokers, !failing.isEmpty() || hasChangeToJudge());
        }
    }

    private void checkUnlessRejected(Brokers brokers) throws IOException {
        int fingerprint = credentials.fingerprint();
        if (rejections != null && rejections.fingerprint != fingerprint) {
            rejections = null;
        }
        if (rejections != null && nanoTime.getAsLong() - rejections.retryAtNanos < 0) {
            return;
        }
        int count = rejections == null ? 0 : rejections.count;
        Set<Outcome> outcomes = check(brokers, count > 0);
        if (outcomes.contains(Outcome.ACCEPTED)) {
            rejections = null;
        } else if (outcomes.contains(Outcome.FAILED)) {
            long delayNanos = TimeUnit.MILLISECONDS.toNanos(REJECTED.delayMs(count));
            rejections = new Rejections(fingerprint, count + 1, nanoTime.getAsLong() + delayNanos);
        }
    }

    private Set<Outcome> check(Brokers brokers, boolean endsAtFirstFailure) throws IOException {
        List<HostPort> addresses = brokers.addresses();
        failing.retainAll(addresses);
        int generation = credentials.generation();
        boolean hasRecovered = false;
        Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        for (HostPort broker : choose(addresses, brokers)) {
            Outcome outcome = endsAtFirstFailure
                    ? authenticate(brokers, broker, credentials.chooseFor(broker))
                    : checkBroker(brokers, broker);
            outcomes.add(outcome);
            if (outcome == Outcome.FAILED) {
                failing.add(broker);
                if (endsAtFirstFailure) {
                    break;
                }
            } else if (outcome == Outcome.ACCEPTED) {
                hasRecovered |= failing.remove(broker);
            }
        }
        if (hasRecovered && generation == credentials.generation()) {
            recoveries.incrementAndGet();
        }
        return outcomes;
    }

    /** Returns the brokers that have failed before, and others at random. */
    private List<HostPort> choose(List<HostPort> addresses, Brokers brokers) {
        List<HostPort> all = new ArrayList<>(addresses);
        Collections.shuffle(all);
        all.sort(Comparator.comparing(broker -> !failing.contains(broker)));
        return all.stream().filter(brokers::isReachable).limit(MAX_BROKERS).toList();
    }

    /** Tries a second version if the credentials offer one after a failure. */
    private Outcome checkBroker(Brokers brokers, HostPort broker) throws IOException {
        CredentialsVersion first = credentials.chooseFor(broker);
        Outcome outcome = authenticate(brokers, broker, first);
        if (outcome != Outcome.FAILED) {
            return outcome;
        }
        CredentialsVersion second = credentials.chooseFor(broker);
        return second.equals(first) ? outcome : authenticate(brokers, broker, second);
    }

    private Outcome authenticate(Brokers brokers, HostPort broker, CredentialsVersion version) {
        Outcome outcome;
        try {
            // Without this, each attempt would get a token or ticket of its own.
            version.login();
            outcome = brokers.authenticate(broker, version.clientSettings());
        } catch (IOException noTokenOrTicket) {
            outcome = Outcome.FAILED;
        }
        if (outcome == Outcome.ACCEPTED && !credentials.isInUse(version) && credentials.hasChangedFiles()) {
            // The file may have been changed back while the broker was silent.
            return Outcome.UNKNOWN;
        }
        if (outcome == Outcome.ACCEPTED) {
            credentials.onAccepted(version, broker);
        } else if (outcome == Outcome.FAILED) {
            credentials.onFailed(version, broker);
        }
        return outcome;
    }

    private synchronized void end(Brokers brokers, boolean repeats) {
        isRunning = false;
        nextCheckNanos = nanoTime.getAsLong() + PAUSE.toNanos();
        if (repeats) {
            requested = brokers;
        }
        if (rejections == null || !repeats) {
            notRejected.complete(null);
            notRejected = new CompletableFuture<>();
        }
        afterPause.execute(this::startIfDue);
    }
}
