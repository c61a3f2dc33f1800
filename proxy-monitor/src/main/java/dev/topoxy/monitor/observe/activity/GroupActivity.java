package dev.topoxy.monitor.observe.activity;

import dev.topoxy.monitor.observe.activity.ThreadActivity.Span;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the threads of one application have been doing in the last minutes, and how fast its brokers respond.
 *
 * @param threads sorted by instance and thread
 * @param brokers sorted by node id
 * @param lastOutage the last period in which a broker that the application needs was unreachable, regardless of what
 *     the threads did meanwhile
 * @param connected empty if no member was seen with a connection
 */
public record GroupActivity(
        List<ThreadActivity> threads,
        List<BrokerTime> brokers,
        Optional<Span> lastOutage,
        Optional<Connected> connected) {

    public static final GroupActivity NONE =
            new GroupActivity(List.of(), List.of(), Optional.empty(), Optional.empty());

    /**
     * The last time at which a present or former member had a connection.
     *
     * @param sawClose whether a proxy saw the connection close; false if it is still open, or if its proxy has vanished
     */
    public record Connected(Instant until, boolean sawClose) {}

    public GroupActivity {
        threads = List.copyOf(threads);
        brokers = List.copyOf(brokers);
    }
}
