package dev.topoxy.testkit.attack;

import java.util.List;

/** One way to exhaust or block the proxy. */
public interface Attack {

    /** Returns the name of the attack in options and reports. */
    String name();

    /**
     * Attacks once, for a few seconds, and disconnects. Rejected and disconnected clients are counted as outcomes, not
     * as errors.
     */
    void run(Round round) throws Exception;

    /** Returns the attack with this name. */
    static Attack named(String name) {
        return all().stream()
                .filter(attack -> attack.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Unknown attack: " + name));
    }

    /** Returns all attacks. Those that need room in the store come before the one that fills it. */
    static List<Attack> all() {
        return List.of(
                new DrawingFlood(),
                new DescribeAll(),
                new CostlyRequests(),
                new LargeDescriptions(),
                new LongNames(),
                new ManyMetrics(),
                new HalfRequests(),
                new SlowFetches(),
                new Pipelines(),
                new UnknownLoggers(),
                new IdleAdminConnections(),
                new SlowAdminRequests(),
                new OverlongClientIds(),
                new SilentConnections(),
                new ConnectionFlood());
    }
}
