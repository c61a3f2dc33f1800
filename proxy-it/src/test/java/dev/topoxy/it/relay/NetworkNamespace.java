package dev.topoxy.it.relay;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * A separate network whose connection can be cut. Packets are then lost without an error. It is a Linux network
 * namespace, which requires root permissions.
 */
final class NetworkNamespace implements AutoCloseable {

    /** The address at which processes in the namespace reach the host. */
    static final String HOST_ADDRESS = "10.213.31.1";

    private static final String NAMESPACE_ADDRESS = "10.213.31.2";
    private static final String NAME = "topoxy-far";
    private static final String INTERFACE = "topoxy-far0";

    private NetworkNamespace() {}

    /** Creates the network, or skips the test with a reason if that is not possible. */
    static NetworkNamespace connect() throws IOException, InterruptedException {
        NetworkNamespace network = new NetworkNamespace();
        for (String command : List.of(
                "ip netns add " + NAME,
                "ip link add " + INTERFACE + " type veth peer name topoxy-far1 netns " + NAME,
                "ip addr add " + HOST_ADDRESS + "/30 dev " + INTERFACE,
                "ip link set " + INTERFACE + " up",
                "ip -n " + NAME + " link set lo up",
                "ip -n " + NAME + " addr add " + NAMESPACE_ADDRESS + "/30 dev topoxy-far1",
                "ip -n " + NAME + " link set topoxy-far1 up")) {
            String failure = run(command.split(" ", -1));
            if (!failure.isEmpty()) {
                network.close();
                String reason = "cannot create a network namespace: " + command + ": " + failure;
                System.out.println("Skipped: " + reason);
                Assumptions.abort(reason);
            }
        }
        return network;
    }

    /** Returns a command line that runs a command in the network. */
    static List<String> inside(String... command) {
        List<String> line = new ArrayList<>(List.of("ip", "netns", "exec", NAME));
        line.addAll(List.of(command));
        return line;
    }

    void cut() throws IOException, InterruptedException {
        run("ip", "link", "set", INTERFACE, "down");
    }

    /** Runs a command and returns its output on both streams. */
    private static String run(String... command) throws IOException, InterruptedException {
        Process process;
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return process.waitFor() == 0 || !output.isEmpty() ? output : command[0] + " failed";
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run("ip", "netns", "del", NAME);
        run("ip", "link", "del", INTERFACE);
    }
}
