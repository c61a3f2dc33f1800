package dev.topoxy.app.cli;

import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.PortReport;
import dev.topoxy.core.broker.ControllerPort;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.wire.MalformedFrameException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The command {@code topoxy ping}: sends an ApiVersions request, which needs no login, to a proxy or a broker. A proxy
 * forwards the request to a broker, so a response proves that the whole path works. The command also fails if the proxy
 * reports a broker for which it has no port.
 */
final class PingCommand extends Command {

    private static final String ALL_BROKERS = "all-brokers";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A version that all brokers since Kafka 1.0 support. */
    private static final short METADATA_VERSION = 4;

    PingCommand() {
        super("ping", "Check whether a proxy or broker responds to Kafka clients.");
    }

    @Override
    Options options() {
        return new Options()
                .addOption(CommandArguments.value(
                        "bootstrap-server",
                        "HOST:PORT",
                        "Proxies or brokers, separated by commas. Default: 127.0.0.1:19092"))
                .addOption(CommandArguments.flag(ALL_BROKERS, "Also check the advertised address of each broker."))
                .addOption(CommandArguments.flag("tls", "Use TLS."))
                .addOptions(TlsOptions.all());
    }

    @Override
    Map<String, List<String>> choices() {
        return Map.of();
    }

    @Override
    String notes() {
        return """
            Example: topoxy ping --bootstrap-server kafka.example.com:9093 --tls --ca ca.pem
            Exit codes: 0 the server responded, 1 it did not or has no port for a broker, 2 invalid options.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        StringBuilder lines = new StringBuilder();
        for (HostPort server : servers(options)) {
            lines.append(ping(server, options));
        }
        return lines.toString();
    }

    private static String ping(HostPort server, CommandLine options) throws CommandException {
        Optional<SSLSocketFactory> tls = tls(options);
        // Encoding and decoding are not timed, because loading their classes takes much longer than the request.
        byte[] request = BrokerSockets.apiVersionsRequest(PortReport.CLIENT_SOFTWARE);
        long start = System.nanoTime();
        try (Socket socket = BrokerSockets.connect(server, tls, TIMEOUT)) {
            byte[] received = BrokerSockets.exchange(socket, request);
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            ApiVersionsResponseData response = BrokerSockets.apiVersions(received);
            if (ControllerPort.hasSent(response)) {
                throw CommandException.failure(
                        server + " is the port of a KRaft controller, or a proxy with such a port"
                                + " in its bootstrap.servers: " + ControllerPort.FIX);
            }
            return server + " responded in " + millis + " ms: "
                    + response.apiKeys().size() + " APIs, " + descriptions(response) + "\n"
                    + checkBrokers(server, socket, response, options);
        } catch (UnknownHostException e) {
            throw CommandException.failure("the host of " + server + " is unknown: check --bootstrap-server");
        } catch (ConnectException e) {
            throw CommandException.failure(
                    "no connection to " + server + ": start the proxy, or set --bootstrap-server to its address");
        } catch (EOFException e) {
            throw CommandException.failure(server + " closed the connection without a response: check that it can"
                    + " reach the brokers, " + hint(options) + "see its log");
        } catch (IOException | MalformedFrameException e) {
            boolean cut = e instanceof SSLException || e instanceof SocketException;
            throw CommandException.failure(server + " does not respond like a Kafka broker: "
                    + LogText.quoted(Optional.ofNullable(e.getMessage())
                            .orElse(e.getClass().getSimpleName()))
                    + (cut && options.hasOption("tls") ? ": " + hint(options) + "see its log" : ""));
        }
    }

    /**
     * Fails if a proxy has no port for a broker, or with {@code --all-brokers}, if the advertised address of one does not
     * respond. Returns a line if some brokers may not have been checked.
     */
    private static String checkBrokers(
            HostPort server, Socket socket, ApiVersionsResponseData response, CommandLine options)
            throws CommandException, IOException {
        Optional<PortReport> report = PortReport.in(response);
        if (report.isEmpty() && !options.hasOption(ALL_BROKERS)) {
            return "";
        }
        Optional<MetadataResponseData> metadata = metadata(socket);
        if (metadata.isPresent()) {
            // The proxy has just seen the list of brokers, so its report may have changed.
            report = PortReport.in(apiVersions(socket));
        } else if (report.isPresent()) {
            report = reportAfterLookup(server, options);
        }
        List<String> problems = report.map(PortReport::problems).orElse(List.of());
        if (!problems.isEmpty()) {
            throw CommandException.failure(
                    server + " has no port for a broker. " + Terminal.printable(String.join(" ", problems))
                            + " In the Helm chart, set brokers.firstNodeId and brokers.count.");
        }
        if (metadata.isEmpty()) {
            return "The brokers require authentication, so only the ports of those that the proxy knows, or can list with its"
                    + " own credentials, were checked. topoxy doctor checks all.\n";
        }
        if (options.hasOption(ALL_BROKERS)) {
            for (MetadataResponseBroker broker : metadata.get().brokers()) {
                pingAdvertised(broker, options);
            }
        }
        return "";
    }

    /** Returns the list of brokers, or empty if the broker refuses it. */
    private static Optional<MetadataResponseData> metadata(Socket socket) {
        var noTopics = new MetadataRequestData().setTopics(List.of()).setAllowAutoTopicCreation(false);
        try {
            return Optional.of((MetadataResponseData)
                    BrokerSockets.call(socket, noTopics, METADATA_VERSION, PortReport.CLIENT_SOFTWARE));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Asks the proxy to list the brokers with its own credentials. The broker has closed the first connection. */
    private static Optional<PortReport> reportAfterLookup(HostPort server, CommandLine options)
            throws CommandException, IOException {
        try (Socket socket = BrokerSockets.connect(server, tls(options), TIMEOUT)) {
            byte[] request = BrokerSockets.apiVersionsRequest(PortReport.CLIENT_SOFTWARE, PortReport.WITH_LOOKUP);
            return PortReport.in(BrokerSockets.apiVersions(BrokerSockets.exchange(socket, request)));
        }
    }

    private static void pingAdvertised(MetadataResponseBroker broker, CommandLine options) throws CommandException {
        try (Socket socket = BrokerSockets.connect(new HostPort(broker.host(), broker.port()), tls(options), TIMEOUT)) {
            apiVersions(socket);
        } catch (IOException | MalformedFrameException | IllegalArgumentException e) {
            throw CommandException.failure(Terminal.printable("node " + broker.nodeId() + " does not respond at "
                    + broker.host() + ":" + broker.port() + " (" + e
                    + "): check that DNS, the load balancer and the certificate cover this address"
                    + " (in the Helm chart: brokers.firstNodeId and brokers.count)"));
        }
    }

    private static ApiVersionsResponseData apiVersions(Socket socket) throws IOException {
        byte[] request = BrokerSockets.apiVersionsRequest(PortReport.CLIENT_SOFTWARE);
        return BrokerSockets.apiVersions(BrokerSockets.exchange(socket, request));
    }

    private static String descriptions(ApiVersionsResponseData response) {
        if (response.apiKeys().find(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE.id) == null) {
            return "without topology descriptions";
        }
        return FeatureChecks.hasStreamsProtocol(response)
                ? "with topology descriptions"
                : "without topology descriptions, because the cluster has streams.version=0";
    }

    /**
     * Suggests the TLS option that may be missing if the server has closed the connection. With TLS 1.3, a missing
     * client certificate also looks like this, because the server only rejects it after the client has finished the
     * handshake.
     */
    private static String hint(CommandLine options) {
        if (!options.hasOption("tls")) {
            return "set --tls if it expects TLS, and ";
        }
        return options.hasOption("cert") ? "" : "set --cert if it requires a client certificate, and ";
    }

    private static List<HostPort> servers(CommandLine options) throws CommandException {
        String servers = options.getOptionValue("bootstrap-server", "127.0.0.1:19092");
        try {
            return Stream.of(servers.split(",", -1))
                    .map(String::strip)
                    .map(HostPort::parse)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--bootstrap-server: " + e.getMessage());
        }
    }

    private static Optional<SSLSocketFactory> tls(CommandLine options) throws CommandException {
        Optional<SSLContext> context = TlsOptions.context(options);
        if (!options.hasOption("tls")) {
            if (context.isPresent()) {
                throw CommandException.usage("--ca and --cert require --tls");
            }
            return Optional.empty();
        }
        return Optional.of(context.map(SSLContext::getSocketFactory)
                .orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault()));
    }
}
