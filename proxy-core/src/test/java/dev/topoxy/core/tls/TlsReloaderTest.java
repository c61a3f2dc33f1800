package dev.topoxy.core.tls;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class TlsReloaderTest {

    @TempDir
    Path directory;

    @Test
    void files_that_hang_never_delay_the_reload_of_others() throws Exception {
        CountDownLatch hanging = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        Path first = Files.writeString(directory.resolve("first"), "old");
        Path second = Files.writeString(directory.resolve("second"), "old");
        try (TlsReloader reloader = new TlsReloader()) {
            watch(reloader, first, () -> {
                String text = Files.readString(first);
                if (text.equals("new")) {
                    hanging.countDown();
                    awaitUninterruptibly(released);
                }
                return text;
            });
            Reloadable<String> other = watch(reloader, second, () -> Files.readString(second));
            Files.writeString(first, "new");
            hanging.await();
            Files.writeString(second, "new");
            await().until(() -> other.current().equals("new"));
        } finally {
            released.countDown();
        }
    }

    private static Reloadable<String> watch(TlsReloader reloader, Path file, Reloadable.Loader<String> loader)
            throws IOException {
        return reloader.watch(file.toString(), List.of(file), loader, text -> Optional.empty());
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
