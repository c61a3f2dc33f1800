package dev.topoxy.core.tap;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** Keeps idle taps for later requests, so that observing a request allocates nothing. Not thread-safe. */
final class TapPool {

    private final int capacity;

    /** The tap that was returned last is at the end. */
    private final List<ObserverTap> idle = new ArrayList<>(0);

    TapPool(int capacity) {
        this.capacity = capacity;
    }

    /** Returns an idle tap that is already set up for the fields of this API, or else a new one. */
    ObserverTap take(ApiKeys api) {
        for (int i = idle.size() - 1; i >= 0; i--) {
            if (idle.get(i).api() == api) {
                return idle.remove(i);
            }
        }
        return new ObserverTap();
    }

    /** Keeps a tap. A full pool drops the tap that has been idle for the longest time. */
    void giveBack(ObserverTap tap) {
        if (idle.size() == capacity) {
            idle.remove(0);
        }
        idle.add(tap);
    }
}
