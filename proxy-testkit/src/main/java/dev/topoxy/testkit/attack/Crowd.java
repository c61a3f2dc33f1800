package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** Connections that an attack holds at the same time. */
final class Crowd implements AutoCloseable {

    interface Action {
        void accept(RawClient client) throws IOException;
    }

    private final Round round;
    private final List<RawClient> clients = new CopyOnWriteArrayList<>();

    Crowd(Round round) {
        this.round = round;
    }

    void add(RawClient client) {
        clients.add(client);
    }

    /** Runs the action on each connection. Counts and closes those that fail. */
    Crowd each(Action action) {
        clients.removeIf(client -> {
            try {
                action.accept(client);
                return false;
            } catch (IOException e) {
                round.countFailure();
                close(client);
                return true;
            }
        });
        return this;
    }

    /** Keeps the connections open for a while. */
    Crowd hold(Duration time) {
        LockSupport.parkNanos(time.toNanos());
        return this;
    }

    @Override
    public void close() {
        clients.forEach(Crowd::close);
    }

    private static void close(RawClient client) {
        try {
            client.close();
        } catch (IOException e) {
            // The connection is not needed any more.
        }
    }
}
