package dev.topoxy.filters.monitor.observe.activity;

import dev.topoxy.filters.monitor.observe.activity.ThreadActivity.Span;
import java.util.List;
import java.util.Optional;

/**
 * Where the time of one application goes.
 *
 * @param threads sorted by instance and thread
 * @param brokers sorted by node id
 * @param lastOutage the last time in which a broker that it needs was unreachable, whatever its threads did meanwhile
 */
public record GroupActivity(List<ThreadActivity> threads, List<BrokerTime> brokers, Optional<Span> lastOutage) {

    public static final GroupActivity NONE = new GroupActivity(List.of(), List.of(), Optional.empty());

    public GroupActivity {
        threads = List.copyOf(threads);
        brokers = List.copyOf(brokers);
    }
}
