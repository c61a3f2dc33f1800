package dev.topoxy.testkit.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/** The sockets of a process in any state, including listeners, as reported by the kernel. Requires Linux. */
public final class OpenSockets {

    private static final String PREFIX = "socket:[";
    private static final int LOCAL_ADDRESS = 1;
    private static final int REMOTE_ADDRESS = 2;
    private static final int INODE = 9;

    /** A TCP socket that listens or has a peer. */
    public record Tcp(String inode, int localPort, int remotePort) {}

    private OpenSockets() {}

    /**
     * Counts the sockets of this JVM, except for TCP sockets that have none of the given ports at either end. Clients of
     * earlier tests may still open and close those. A socket that was reset has no ports, and counts.
     */
    public static long countInThisJvm(IntPredicate ports) throws IOException {
        Set<String> sockets = inodes(ProcessHandle.current().pid());
        for (Tcp socket : tcp(sockets)) {
            if (!ports.test(socket.localPort()) && !ports.test(socket.remotePort())) {
                sockets.remove(socket.inode());
            }
        }
        return sockets.size();
    }

    public static List<Tcp> tcpInThisJvm() throws IOException {
        return tcp(inodes(ProcessHandle.current().pid()));
    }

    public static long count(long pid) throws IOException {
        return inodes(pid).size();
    }

    private static List<Tcp> tcp(Set<String> inodes) throws IOException {
        List<Tcp> sockets = new ArrayList<>();
        for (String table : List.of("tcp", "tcp6")) {
            for (String line : Files.readAllLines(Path.of("/proc/self/net", table))) {
                String[] fields = line.strip().split("\\s+", -1);
                if (fields.length > INODE && inodes.contains(fields[INODE])) {
                    sockets.add(new Tcp(fields[INODE], port(fields[LOCAL_ADDRESS]), port(fields[REMOTE_ADDRESS])));
                }
            }
        }
        return sockets;
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
    }

    private static Set<String> inodes(long pid) throws IOException {
        Set<String> inodes = new HashSet<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
            for (Path descriptor : descriptors) {
                String target = target(descriptor);
                if (target.startsWith(PREFIX)) {
                    inodes.add(target.substring(PREFIX.length(), target.length() - 1));
                }
            }
        }
        return inodes;
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException e) {
            // The descriptor was closed in the meantime.
            return "";
        }
    }
}
