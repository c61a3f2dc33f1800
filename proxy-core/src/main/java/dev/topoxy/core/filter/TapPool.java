package dev.topoxy.core.filter;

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

    /** Returns an idle or a new tap. Prefers a tap that last served the same API, because it is set up for its fields. */
    ObserverTap take(ApiKeys api) {
        if (idle.isEmpty()) {
            return new ObserverTap();
        }
        int index = idle.size() - 1;
        while (index > 0 && idle.get(index).api() != api) {
            index--;
        }
        return idle.remove(index);
    }

    void giveBack(ObserverTap tap) {
        if (idle.size() < capacity) {
            idle.add(tap);
        }
    }
}
