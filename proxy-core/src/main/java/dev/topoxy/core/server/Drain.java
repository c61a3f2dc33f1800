package dev.topoxy.core.server;

import dev.topoxy.core.event.CloseReason;
import dev.topoxy.core.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes all connections with as little disruption as the deadline allows. The connections (sessions) are closed in
 * waves, so that their clients do not all reconnect to another proxy at the same moment. A session works normally until
 * its wave starts. The session then accepts no further requests, and closes after its last response.
 *
 * <p>If the clients have no other proxy to move to, there are no waves. The proxy keeps serving these clients, also on
 * new connections, until they have disconnected or the deadline has passed.
 *
 * <pre>
 * accepting --delay--> draining in waves, within half the deadline --deadline--> closing --grace--> aborted
 *                 \--> accepting, if clients have no other proxy ----deadline--/
 * </pre>
 */
final class Drain {

    private static final Logger log = LoggerFactory.getLogger(Drain.class);

    /** Number of clients that can reconnect at the same time without causing a load spike. */
    private static final int SMALL_WAVE = 50;

    private static final int MEAN_PAUSE_MILLIS = 100;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    /** Time for clients to read the responses that the proxy received before the deadline. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final int POLL_MILLIS = 10;

    private final DrainSettings settings;
    private final Supplier<? extends Collection<Session>> sessions;
    private final CloseReason reason;
    private final Set<Session> notified = new HashSet<>();

    /**
     * @param sessions supplier of the open sessions
     * @param reason reason why the sessions are closed
     */
    Drain(DrainSettings settings, Supplier<? extends Collection<Session>> sessions, CloseReason reason) {
        this.settings = settings;
        this.sessions = sessions;
        this.reason = reason;
    }

    /**
     * Drains all sessions. Blocks until no connection is left, or until about {@link #GRACE} after the deadline. Must
     * not run on an event loop.
     *
     * @param stopAccepting callback that stops accepting connections; runs before the first session is drained
     */
    void run(Runnable stopAccepting) throws InterruptedException {
        if (!settings.delay().isZero()) {
            log.info(
                    "draining: accepting connections for another {} ms (shutdown.delay.ms)",
                    settings.delay().toMillis());
            Thread.sleep(settings.delay().toMillis());
        }
        long begin = System.nanoTime();
        long deadline = begin + settings.deadline().toNanos();
        if (!settings.clientsHaveOtherProxies()) {
            awaitClients(deadline);
        }
        stopAccepting.run();
        long nextProgress = begin;
        int wave = waveSize(sessions.get().size());
        for (Collection<Session> left = sessions.get(); !left.isEmpty(); left = sessions.get()) {
            long now = System.nanoTime();
            if (now - deadline >= 0) {
                cut(left);
                return;
            }
            if (now - nextProgress >= 0) {
                nextProgress = now + PROGRESS_INTERVAL.toNanos();
                log.info(
                        "draining: {} and {} left, {} ms to shutdown.deadline.ms",
                        counted(left.size(), "connection"),
                        counted(sum(left, Session::pendingRequests), "request"),
                        TimeUnit.NANOSECONDS.toMillis(deadline - now));
            }
            notifyNext(left, wave);
            TimeUnit.NANOSECONDS.sleep(Math.min(pauseNanos(), Math.max(1, deadline - now)));
        }
        log.info("drained in {} ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    }

    private void awaitClients(long deadline) throws InterruptedException {
        if (!sessions.get().isEmpty()) {
            log.info(
                    "draining: relaying until the application has disconnected, for at most {} ms (shutdown.deadline.ms)",
                    settings.deadline().toMillis());
        }
        while (!sessions.get().isEmpty() && deadline - System.nanoTime() > 0) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /**
     * Returns the number of sessions per wave. All sessions are told to close within the first half of the deadline, so
     * that the last wave has the second half to finish.
     */
    private int waveSize(int connections) {
        long waves = Math.max(1, settings.deadline().toMillis() / 2 / MEAN_PAUSE_MILLIS);
        return Math.max(SMALL_WAVE, (int) Math.ceil((double) connections / waves));
    }

    /** Returns the time until the next check. Checks are more frequent once all sessions have been told to close. */
    private long pauseNanos() {
        boolean allNotified = notified.containsAll(sessions.get());
        int mean = allNotified ? MEAN_PAUSE_MILLIS / 10 : MEAN_PAUSE_MILLIS;
        return TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextLong(mean / 2, mean + mean / 2));
    }

    private void notifyNext(Collection<Session> left, int count) {
        List<Session> next = new ArrayList<>(left);
        next.removeAll(notified);
        // Spread the connections of one client over several waves.
        Collections.shuffle(next);
        for (Session session : next.subList(0, Math.min(count, next.size()))) {
            notified.add(session);
            session.drain(reason);
        }
    }

    /** Closes the remaining sessions. Responses that the proxy has already received are still sent. */
    private void cut(Collection<Session> left) throws InterruptedException {
        long end = System.nanoTime() + GRACE.toNanos();
        AtomicInteger connections = new AtomicInteger();
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<?>[] cuts = left.stream()
                .map(session -> CompletableFuture.runAsync(
                        () -> {
                            if (!session.isClosed()) {
                                connections.incrementAndGet();
                                requests.addAndGet(session.pendingRequests());
                                session.close(reason);
                            }
                        },
                        session.eventLoop()))
                .toArray(CompletableFuture[]::new);
        boolean allReported = awaitAll(cuts, end);
        log.warn(
                "draining: shutdown.deadline.ms of {} has passed: cut {}{} with {}",
                settings.deadline().toMillis(),
                allReported ? "" : "at least ",
                counted(connections.get(), "connection"),
                counted(requests.get(), "unanswered request"));
        while (!sessions.get().isEmpty() && end - System.nanoTime() > 0) {
            Thread.sleep(POLL_MILLIS);
        }
        int unread = sum(sessions.get(), session -> session.unsentBytes() > 0 ? 1 : 0);
        if (unread > 0) {
            log.warn(
                    "draining: {} did not read all remaining responses within another {} ms",
                    counted(unread, "client"),
                    GRACE.toMillis());
        }
    }

    /** Waits until the event loops have closed their sessions. Returns whether they all finished before {@code end}. */
    private static boolean awaitAll(CompletableFuture<?>[] cuts, long end) throws InterruptedException {
        try {
            CompletableFuture.allOf(cuts).get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Reads a number from each session, on the session's event loop, and returns the sum. */
    private static int sum(Collection<Session> left, ToIntFunction<Session> number) throws InterruptedException {
        AtomicInteger sum = new AtomicInteger();
        List<Session> polled = List.copyOf(left);
        CountDownLatch reported = new CountDownLatch(polled.size());
        for (Session session : polled) {
            session.eventLoop().execute(() -> {
                sum.addAndGet(number.applyAsInt(session));
                reported.countDown();
            });
        }
        // The sum is only logged, so do not wait long for a busy event loop.
        reported.await(1, TimeUnit.SECONDS);
        return sum.get();
    }

    private static String counted(int count, String what) {
        return count + " " + what + (count == 1 ? "" : "s");
    }
}
