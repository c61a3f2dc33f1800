package dev.topoxy.tools.ordinarylife;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The wall clock of a process that loads libfaketime. */
record FakeClock(Path library, Path file) {

    /** Returns a clock that is right, or empty if the library is not installed. */
    static Optional<FakeClock> create(Path directory) throws IOException {
        Optional<Path> library;
        try (Stream<Path> folders = Files.list(Path.of("/usr/lib"))) {
            library = folders.map(folder -> folder.resolve("faketime/libfaketimeMT.so.1"))
                    .filter(Files::exists)
                    .findFirst();
        }
        Optional<FakeClock> clock = library.map(found -> new FakeClock(found, directory.resolve("faketime")));
        if (clock.isPresent()) {
            clock.get().setOffset(Duration.ZERO);
        }
        return clock;
    }

    /** Returns the variables with which a process uses this clock. Its timers keep the real time. */
    Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "FAKETIME_TIMESTAMP_FILE", file.toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }

    void setOffset(Duration offset) throws IOException {
        Path next = Files.writeString(file.resolveSibling("faketime.next"), "%+d%n".formatted(offset.toSeconds()));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
