package dev.topoxy.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Counts the sockets of a process in any state, including listeners. Requires Linux. */
public final class OpenSockets {

    private OpenSockets() {}

    public static long countInThisJvm() throws IOException {
        return count(ProcessHandle.current().pid());
    }

    static long count(long pid) throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            return descriptors.filter(OpenSockets::isSocket).count();
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException e) {
            // The socket was closed in the meantime.
            return false;
        }
    }
}
