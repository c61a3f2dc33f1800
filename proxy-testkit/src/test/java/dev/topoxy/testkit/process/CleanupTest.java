package dev.topoxy.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CleanupTest {

    @Test
    void a_killed_process_has_ended() throws IOException {
        Process process = new ProcessBuilder("sleep", "600").start();

        Cleanup.kill(process);

        assertThat(process.isAlive()).isFalse();
    }

    @Test
    void killing_an_ended_process_does_not_wait_for_the_next_owner_of_its_id() {
        assertThat(CompletableFuture.runAsync(() -> Cleanup.kill(new EndedWithReusedId())))
                .succeedsWithin(Duration.ofMinutes(1));
    }

    /** Behaves like a process of JDK 17 on Linux. Making a system reuse an id can take millions of threads. */
    private static final class EndedWithReusedId extends Process {

        @Override
        public CompletableFuture<Process> onExit() {
            return new CompletableFuture<>();
        }

        @Override
        public int exitValue() {
            return 0;
        }

        @Override
        public int waitFor() {
            return 0;
        }

        @Override
        public void destroy() {}

        @Override
        public OutputStream getOutputStream() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public InputStream getInputStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public InputStream getErrorStream() {
            return InputStream.nullInputStream();
        }
    }
}
