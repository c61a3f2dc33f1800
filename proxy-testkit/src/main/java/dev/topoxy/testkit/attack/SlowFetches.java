package dev.topoxy.testkit.attack;

import dev.topoxy.testkit.client.SlowReaders;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Fetches megabytes and reads a kilobyte per second. */
final class SlowFetches implements Attack {

    private static final int CLIENTS = 100;

    @Override
    public String name() {
        return "slow-fetches";
    }

    @Override
    public void run(Round round) throws IOException {
        try (SlowReaders readers = SlowReaders.begin(
                round.target().bootstrap(), CLIENTS, round.target().largeTopic())) {
            round.count("connected");
            LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
        }
    }
}
