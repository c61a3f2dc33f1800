package dev.topoxy.filters.activity;

import java.util.List;

/**
 * Where the time of one application goes.
 *
 * @param threads sorted by instance and thread
 * @param brokers sorted by node id
 */
public record GroupActivity(List<ThreadActivity> threads, List<BrokerTime> brokers) {

    public static final GroupActivity NONE = new GroupActivity(List.of(), List.of());

    public GroupActivity {
        threads = List.copyOf(threads);
        brokers = List.copyOf(brokers);
    }
}
