package dev.topoxy.it.topics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;

/** Runs cases that mostly wait at the same time. {@code -Dtopoxy.plans=REGEX} selects some by their id. */
final class SideBySide implements AutoCloseable {

    interface Run {
        void play() throws Exception;
    }

    private final Pattern selected = Pattern.compile(System.getProperty("topoxy.plans", ""));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Future<?>> runs = new LinkedHashMap<>();

    void begin(String id, Run run) throws InterruptedException {
        if (selected.matcher(id).find()) {
            runs.put(id, threads.submit(() -> {
                run.play();
                return id;
            }));
            // Spreads the starts, which cost the most CPU.
            Thread.sleep(3_000);
        }
    }

    /** Waits for all cases, and fails with the errors of all that have failed. */
    void assertAllPass() {
        SoftAssertions.assertSoftly(all ->
                runs.forEach((id, run) -> all.assertThatCode(run::get).as(id).doesNotThrowAnyException()));
        assertThat(runs).isNotEmpty();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
