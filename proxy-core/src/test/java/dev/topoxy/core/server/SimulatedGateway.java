package dev.topoxy.core.server;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.ConnectionAddresses;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.ListenerEndpoint;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.address.OtherClusterException;
import dev.topoxy.core.address.TestAddressBooks;
import dev.topoxy.core.server.SimulatedNetwork.Cluster;
import dev.topoxy.core.server.SimulatedNetwork.Fault;
import dev.topoxy.core.server.SimulatedNetwork.Host;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The real {@link AddressBook} and {@link ClusterSearch} of a gateway, with simulated connections and producers. Each
 * request has a connection of its own, so {@link FailoverTest} covers what open connections add.
 */
final class SimulatedGateway {

    private static final int PORT = 19092;
    private static final ListenerEndpoint BOOTSTRAP_PORT = ListenerEndpoint.atPort(PORT);

    private final SimulatedNetwork network;
    private final EmbeddedChannel time = new EmbeddedChannel();
    private final AddressBook book;
    private final List<Producer> producers = new ArrayList<>();
    private final List<Runnable> hangingProbes = new ArrayList<>();
    private long clockReadings;

    SimulatedGateway(SimulatedNetwork network, List<HostPort> bootstrapServers) {
        this.network = network;
        time.freezeTime();
        book = TestAddressBooks.withClock(
                bootstrapServers, PORT, () -> TimeUnit.SECONDS.toNanos(network.second()) + ++clockReadings);
        book.onOtherCluster(new ClusterSearch(book, this::probe, List.of(), time.eventLoop())::request);
    }

    List<Producer> producers() {
        return List.copyOf(producers);
    }

    Producer startProducer() {
        Producer producer = new Producer();
        producers.add(producer);
        return producer;
    }

    void stopProducers() {
        producers.clear();
    }

    void runOneSecond() {
        List<Runnable> waiting = List.copyOf(hangingProbes);
        hangingProbes.clear();
        waiting.forEach(Runnable::run);
        producers.forEach(Producer::step);
        time.advanceTimeBy(1, TimeUnit.SECONDS);
        time.runPendingTasks();
        time.runPendingTasks();
    }

    private CompletableFuture<Void> probe(EventLoop eventLoop, HostPort address) {
        CompletableFuture<Void> probe = new CompletableFuture<>();
        answer(probe, address);
        return probe;
    }

    private void answer(CompletableFuture<Void> probe, HostPort address) {
        Runnable fail = () -> probe.completeExceptionally(new ConnectException());
        Host host = network.at(address);
        if (host instanceof Cluster) {
            probe.complete(null);
        } else if (host == Fault.REFUSES) {
            fail.run();
        } else if (host == Fault.DROPS_PACKETS) {
            var unused = time.eventLoop().schedule(fail, Fault.DROPS_PACKETS.seconds, TimeUnit.SECONDS);
        } else if (!probe.isDone()) {
            hangingProbes.add(() -> answer(probe, address));
        }
    }

    /**
     * Writes to each node in turn, one request a second. After a failure, it asks each node for metadata, and then its
     * bootstrap server, as Kafka's Java client does.
     */
    final class Producer {

        private final Deque<ListenerEndpoint> toAsk = new ArrayDeque<>(List.of(BOOTSTRAP_PORT));
        private final List<String> written = new ArrayList<>();

        /** The rest of the candidates of the connection that is being opened. */
        private final Deque<HostPort> candidates = new ArrayDeque<>();

        private @Nullable Cluster metadata;
        private int nextNode;
        private long busyUntil;

        /** Returns the cluster id of each record that was written since the last call. */
        List<String> takeWritten() {
            List<String> taken = List.copyOf(written);
            written.clear();
            return taken;
        }

        private void step() {
            if (network.second() < busyUntil) {
                return;
            }
            ListenerEndpoint endpoint = toAsk.isEmpty() ? portOf(nextNode) : toAsk.getFirst();
            Optional<HostPort> connected = connect(endpoint);
            if (connected.isEmpty() && !candidates.isEmpty()) {
                return;
            }
            if (toAsk.isEmpty()) {
                if (connected.isEmpty() || !produce(endpoint, connected.get())) {
                    askEverybody();
                }
            } else if (connected.isPresent() && askForMetadata(connected.get())) {
                toAsk.clear();
            } else if (toAsk.size() > 1) {
                toAsk.removeFirst();
            }
        }

        /** Tries candidates as {@code BrokerConnector} does, until one accepts the connection or takes time. */
        private Optional<HostPort> connect(ListenerEndpoint endpoint) {
            if (candidates.isEmpty()) {
                candidates.addAll(book.candidates(endpoint));
            }
            while (!candidates.isEmpty() && network.second() >= busyUntil) {
                HostPort address = candidates.removeFirst();
                if (!(network.at(address) instanceof Fault fault)) {
                    book.failures().responded(address);
                    candidates.clear();
                    return Optional.of(address);
                }
                book.failures().failed(address);
                busyUntil = network.second() + fault.seconds;
                if (fault == Fault.HANGS) {
                    candidates.clear();
                }
            }
            return Optional.empty();
        }

        /** A Produce request names its topic by id, so only the cluster of the producer's metadata accepts it. */
        private boolean produce(ListenerEndpoint endpoint, HostPort address) {
            if (!book.leadsTo(endpoint, address)) {
                // As UnknownNodeGuard does.
                learnFrom(address);
                return false;
            }
            Cluster reached = (Cluster) network.at(address);
            if (metadata == null
                    || !metadata.id().equals(reached.id())
                    || reached.brokers().indexOf(address) != nextNode) {
                return false;
            }
            written.add(reached.id());
            nextNode = (nextNode + 1) % reached.brokers().size();
            return true;
        }

        private boolean askForMetadata(HostPort address) {
            Optional<Cluster> response = learnFrom(address);
            response.ifPresent(cluster -> {
                metadata = cluster;
                nextNode %= cluster.brokers().size();
            });
            return response.isPresent();
        }

        private Optional<Cluster> learnFrom(HostPort address) {
            Cluster reached = (Cluster) network.at(address);
            try {
                new ConnectionAddresses(book, address, address).learn(reached.metadata());
                return Optional.of(reached);
            } catch (OtherClusterException e) {
                book.failures().failed(address);
                return Optional.empty();
            }
        }

        private void askEverybody() {
            int nodes = metadata == null ? 0 : metadata.brokers().size();
            for (int i = 1; i <= nodes; i++) {
                toAsk.add(portOf((nextNode + i) % nodes));
            }
            toAsk.add(BOOTSTRAP_PORT);
        }

        private static ListenerEndpoint portOf(int node) {
            return ListenerEndpoint.atPort(
                    new NodePorts.Automatic(PORT).portOf(node).orElseThrow());
        }
    }
}
