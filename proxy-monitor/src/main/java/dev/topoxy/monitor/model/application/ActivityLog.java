package dev.topoxy.monitor.model.application;

import dev.topoxy.core.limit.BoundedMap;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.limit.Packed;
import dev.topoxy.monitor.model.expectation.DiagnosisTimeouts;
import dev.topoxy.monitor.observe.activity.Activity;
import dev.topoxy.monitor.observe.activity.GroupActivity;
import dev.topoxy.monitor.observe.activity.GroupActivity.Connected;
import dev.topoxy.monitor.observe.activity.GroupWaits;
import dev.topoxy.monitor.observe.activity.ThreadActivity;
import dev.topoxy.monitor.observe.activity.ThreadActivity.Span;
import dev.topoxy.monitor.observe.activity.ThreadWaits;
import dev.topoxy.monitor.observe.activity.ThreadWaits.DominantActivity;
import dev.topoxy.monitor.observe.broker.Outage;
import dev.topoxy.monitor.share.fleet.ObservedPeriod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;

/**
 * Records what each thread of an application has done in the last ten minutes, such as processing, restoring or waiting
 * for a broker. Proxies only exchange their latest measurements, and each proxy builds its own log from them.
 * Thread-safe, but only the diagnosis may change the log.
 */
public final class ActivityLog {
    private static final Duration KEPT = Duration.ofMinutes(10);

    /** The limit on the periods of activity per thread. A thread that often changes its activity has a shorter log. */
    private static final int MAX_SPANS = 40;

    /** The limit on the ended threads in the log. An application in a restart loop creates new threads all the time. */
    private static final int MAX_ENDED_THREADS = 10;

    /** Puts thread 2 before thread 10. */
    private static final Comparator<ThreadActivity> BY_NAME = Comparator.comparing(ThreadActivity::instance)
            .thenComparingInt(thread -> thread.thread().length())
            .thenComparing(ThreadActivity::thread);

    private final BoundedMap<String, Packed<GroupActivity>> log;

    public ActivityLog(HeapShare share, LongSupplier nanoTime) {
        log = new BoundedMap<>(share, KEPT, nanoTime);
    }

    /** Adds the time since the last update to the log of an application, and returns that log. */
    public GroupActivity update(Application application, GroupWaits waits) {
        String name = application.name();
        GroupActivity before = log.find(name).map(Packed::get).orElse(GroupActivity.NONE);
        // Measurements right after a pause of the proxy are not used, because the proxy itself has kept the clients
        // waiting.
        ObservedPeriod observed = application.observed();
        boolean isMeasured = observed.isComplete()
                && observed.since(Instant.EPOCH).compareTo(Application.INTERVAL) >= 0
                && !hasMissedAnUpdate(before, application.time());

        List<ThreadAssessment> present = ThreadAssessment.all(application, waits.threads());
        Map<List<String>, ThreadActivity> earlier = byName(before.threads(), present);
        List<ThreadActivity> threads = new ArrayList<>();
        for (ThreadAssessment thread : present) {
            Optional<ThreadActivity> past =
                    Optional.ofNullable(earlier.remove(List.of(thread.instance(), thread.name())));
            DominantActivity main = isMeasured ? thread.verdict() : DominantActivity.of(Activity.UNKNOWN);
            List<Span> spans = continued(past.map(ThreadActivity::spans).orElse(List.of()), main, application.time());
            Optional<String> member = thread.memberId().or(() -> past.flatMap(ThreadActivity::member));
            threads.add(new ThreadActivity(thread.instance(), thread.name(), member, thread.isConnected(), spans));
        }
        earlier.values().stream()
                .map(gone -> ended(gone, application.time()))
                .filter(gone -> gone.spans().size() > 1)
                .sorted(Comparator.comparing(gone -> gone.now().orElseThrow().from(), Comparator.reverseOrder()))
                .limit(MAX_ENDED_THREADS)
                .forEach(threads::add);
        threads.sort(BY_NAME);
        GroupActivity activity = new GroupActivity(
                threads,
                isMeasured ? waits.brokers() : List.of(),
                lastOutage(application, before),
                connected(application.observed().to(), before, threads, waits));
        if (activity.equals(GroupActivity.NONE) || !log.tryPut(name, Packed.of(activity))) {
            log.remove(name);
        }
        return activity;
    }

    /** Continues the latest activity of each thread, for an application whose diagnosis is skipped. */
    public void extend(String name, Instant now) {
        log.find(name).map(Packed::get).ifPresent(last -> {
            List<ThreadActivity> threads =
                    last.threads().stream().map(thread -> extended(thread, now)).toList();
            log.tryPut(
                    name, Packed.of(new GroupActivity(threads, last.brokers(), last.lastOutage(), last.connected())));
        });
    }

    private static ThreadActivity extended(ThreadActivity thread, Instant now) {
        Span last = thread.now().orElseThrow();
        List<Span> spans = continued(thread.spans(), new DominantActivity(last.activity(), last.broker()), now);
        return new ThreadActivity(thread.instance(), thread.thread(), thread.member(), thread.connected(), spans);
    }

    private static Optional<Connected> connected(
            Instant now, GroupActivity before, List<ThreadActivity> threads, GroupWaits waits) {
        // A live member counts as connected even if none of its connections is known.
        if (waits.threads().stream().anyMatch(ThreadWaits::connected)
                && threads.stream()
                        .anyMatch(
                                thread -> thread.connected() && thread.member().isPresent())) {
            return Optional.of(new Connected(now, false));
        }
        return before.connected()
                .map(last -> new Connected(
                        last.until(), last.sawClose() || !DiagnosisTimeouts.HEARTBEAT.hasPassed(last.until(), now)));
    }

    private static Optional<Span> lastOutage(Application application, GroupActivity before) {
        Instant now = application.time();
        return application.obstacles().outages().stream()
                .filter(outage -> !outage.down())
                .max(Comparator.comparing(Outage::last))
                .map(outage -> new Span(
                        outage.since(), outage.last(), Activity.WAITING_FOR_BROKER, OptionalInt.of(outage.broker())))
                .or(before::lastOutage)
                .filter(span -> span.to().isAfter(now.minus(KEPT)));
    }

    private static boolean hasMissedAnUpdate(GroupActivity last, Instant now) {
        Instant due = now.minus(Application.INTERVAL.multipliedBy(2));
        return last.threads().stream()
                .flatMap(thread -> thread.now().stream())
                .anyMatch(span -> span.to().isBefore(due));
    }

    /**
     * Indexes the threads of the log by their current names. The name of an instance gets longer when another instance
     * with the same name joins.
     */
    private static Map<List<String>, ThreadActivity> byName(List<ThreadActivity> past, List<ThreadAssessment> present) {
        Map<String, String> instances = new HashMap<>();
        present.forEach(thread -> thread.memberId().ifPresent(id -> instances.put(id, thread.instance())));
        Map<List<String>, ThreadActivity> named = new HashMap<>();
        for (ThreadActivity thread : past) {
            Optional<String> instance = thread.member().map(instances::get);
            named.merge(
                    List.of(instance.orElse(thread.instance()), thread.thread()),
                    thread,
                    (first, second) -> instance.isPresent() ? second : first);
        }
        return named;
    }

    private static ThreadActivity ended(ThreadActivity thread, Instant now) {
        List<Span> spans = continued(thread.spans(), DominantActivity.of(Activity.UNKNOWN), now);
        return new ThreadActivity(thread.instance(), thread.thread(), thread.member(), false, spans);
    }

    /** Extends the periods of a thread's activity up to now, and drops the periods that have become too old. */
    private static List<Span> continued(List<Span> past, DominantActivity verdict, Instant now) {
        List<Span> spans = new ArrayList<>(past);
        Instant from = now.minus(Application.INTERVAL);
        if (!spans.isEmpty()) {
            Span last = spans.get(spans.size() - 1);
            if (!now.isAfter(last.to())) {
                return past;
            }
            boolean goesOn = verdict.equals(new DominantActivity(last.activity(), last.broker()));
            from = goesOn ? spans.remove(spans.size() - 1).from() : last.to();
        }
        spans.add(new Span(from, now, verdict.activity(), verdict.broker()));
        spans.removeIf(span -> !span.to().isAfter(now.minus(KEPT)));
        return spans.subList(Math.max(0, spans.size() - MAX_SPANS), spans.size());
    }
}
