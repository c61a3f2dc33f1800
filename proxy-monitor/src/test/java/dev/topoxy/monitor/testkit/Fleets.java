package dev.topoxy.monitor.testkit;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.share.fleet.Fleet;
import java.time.Duration;

/** Fleets for tests of single parts. */
public final class Fleets {

    private Fleets() {}

    /** Returns a fleet that consists only of the proxy with these groups. */
    public static Fleet of(GroupRegistry groups) {
        return new Fleet(groups, Duration.ZERO, HeapShare.ofBytes(0), System::nanoTime);
    }
}
