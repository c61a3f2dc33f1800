package dev.topoxy.hostile;

import java.util.List;

/** One way to exhaust or block the proxy. */
public interface Attack {

    /** The name by which the attack is selected and reported. */
    String name();

    /**
     * Attacks once, for at most some seconds, and disconnects. It is no error if the proxy rejects or disconnects the
     * clients: that is counted.
     */
    void run(Round round) throws Exception;

    /** All attacks. */
    static List<Attack> all() {
        return List.of(
                new LargeDescriptions(),
                new CostlyRequests(),
                new DescribeAll(),
                new DrawingFlood(),
                new LongNames(),
                new ManyMetrics(),
                new HalfRequests(),
                new SlowFetches(),
                new UnknownLoggers(),
                new IdleAdminConnections(),
                new SlowAdminRequests(),
                new OverlongClientIds(),
                new SilentConnections(),
                new ConnectionFlood());
    }
}
