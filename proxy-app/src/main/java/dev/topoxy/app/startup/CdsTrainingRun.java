package dev.topoxy.app.startup;

import dev.topoxy.app.Topoxy;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.logging.LogbackProvider;
import dev.topoxy.core.wire.Messages;
import dev.topoxy.monitor.model.application.Application;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Runs the proxy with simulated applications and a simulated broker, and exits. {@code bin/share-classes} records the
 * classes that are loaded during the run in an archive (CDS, or an AOT cache from Java 25). With that archive, the
 * proxy starts faster and uses less memory.
 */
final class CdsTrainingRun {

    private static final short API_VERSIONS = 3;
    private static final short METADATA = 12;

    private static final int TIMEOUT_MS = 60_000;

    /** Paths that a browser requests until the web page shows data, and the path that Prometheus requests. */
    private static final List<String> PATHS =
            List.of("/", "/app.js", "/api/v1/clusters", "/api/v1/clusters/main/events", "/metrics");

    private static final String CONFIGURATION = """
        clusters:
          - bootstrap.servers: SSL://127.0.0.1:9093
        """;

    private CdsTrainingRun() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        // Set up logging first, because TrainingScript uses Kafka classes that would create loggers while the proxy's
        // thread is still initializing SLF4J.
        LogbackProvider.use();
        try (TrainingBroker broker = new TrainingBroker()) {
            daemon("training-broker", broker::serve);
            int[] ports = freePorts(3);
            int admin = ports[0];
            int port = ports[1];
            String[] options = {
                "--bootstrap-servers", "127.0.0.1:" + broker.port(),
                "--listen", "127.0.0.1:" + port,
                // By default, the 61 ports after the listener are used, but other programs may have bound some of them.
                "--broker-ports", ports[2] + "-" + ports[2],
                "--admin-listen", "127.0.0.1:" + admin
            };
            daemon("training-proxy", () -> Topoxy.main(options));
            for (TrainingScript.Client client : TrainingScript.clients()) {
                run(client, port);
            }
            loadConfigurationWithTls();
            // Wait for the first periodic diagnosis of applications, which loads most of the remaining classes.
            Thread.sleep(Application.INTERVAL.plusSeconds(1).toMillis());
            for (String path : PATHS) {
                get(admin, path);
            }
        }
        System.exit(0);
    }

    private static void loadConfigurationWithTls() throws IOException {
        try {
            new ConfigLoader(Path.of(""), Map.of(), true).fromText("training", CONFIGURATION);
        } catch (InvalidConfigException e) {
            throw new IOException(e);
        }
    }

    static void daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns different ports that are free now. */
    private static int[] freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void run(TrainingScript.Client client, int port) throws IOException {
        try (Socket proxy = connect(port)) {
            proxy.setSoTimeout(TIMEOUT_MS);
            send(proxy, client.id(), new ApiVersionsRequestData(), API_VERSIONS);
            send(proxy, client.id(), new MetadataRequestData(), METADATA);
            for (TrainingScript.Request request : client.requests()) {
                send(proxy, client.id(), request.message(), (short) request.version());
            }
        }
    }

    /** Sends a request to the admin port, and reads until the first bytes of the body. */
    private static void get(int port, String path) throws IOException {
        try (Socket admin = connect(port)) {
            admin.setSoTimeout(TIMEOUT_MS);
            String request = "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\n\r\n";
            admin.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(admin.getInputStream(), StandardCharsets.UTF_8));
            if (in.lines().noneMatch(String::isEmpty)) {
                throw new EOFException("no response to " + path);
            }
            in.read();
        }
    }

    private static Socket connect(int port) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT_MS * 1_000_000L;
        while (true) {
            try {
                return new Socket(InetAddress.getLoopbackAddress(), port);
            } catch (IOException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                LockSupport.parkNanos(10_000_000);
            }
        }
    }

    private static void send(Socket proxy, String clientId, ApiMessage request, short version) throws IOException {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(version)
                .setClientId(clientId);
        TrainingBroker.write(proxy, Messages.requestFrame(UnpooledByteBufAllocator.DEFAULT, header, request));
        TrainingBroker.readFrame(proxy);
    }
}
