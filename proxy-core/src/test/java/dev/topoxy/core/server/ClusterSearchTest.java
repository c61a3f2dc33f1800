package dev.topoxy.core.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.core.address.AddressBook;
import dev.topoxy.core.address.BrokerAddressing;
import dev.topoxy.core.address.ConnectionAddresses;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.core.address.NodePorts;
import dev.topoxy.core.address.OtherClusterException;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests, in virtual time, how long a cluster is kept after its bootstrap server has left it. */
class ClusterSearchTest {

    private static final HostPort BOOTSTRAP = HostPort.parse("kafka:9092");
    private static final long REQUEST_TIMEOUT = defaultSeconds(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG);
    private static final long REBOOTSTRAP_TRIGGER = defaultSeconds("metadata.recovery.rebootstrap.trigger.ms");

    /** How a broker of the old cluster treats a new connection. */
    enum Broker {
        RESPONDS,
        REFUSES,
        HANGS,
        DROPS_PACKETS
    }

    private final EmbeddedChannel time = new EmbeddedChannel();
    private final AddressBook book = new AddressBook(
            "prod", List.of(BOOTSTRAP), new BrokerAddressing.AtPorts(new NodePorts.Automatic(19092), "proxy", 0));
    private final ClusterSearch search = new ClusterSearch(book, this::probe, List.of(), time.eventLoop());
    private final List<Broker> brokers = new ArrayList<>();
    private final List<CompletableFuture<Void>> probes = new ArrayList<>();

    private static long defaultSeconds(String setting) {
        Object millis = ProducerConfig.configDef().defaultValues().get(setting);
        return Long.parseLong(String.valueOf(millis)) / 1000;
    }

    private CompletableFuture<Void> probe(EventLoop eventLoop, HostPort address) {
        CompletableFuture<Void> probe = new CompletableFuture<>();
        Runnable fail = () -> probe.completeExceptionally(new ConnectException());
        switch (address.equals(BOOTSTRAP) ? Broker.RESPONDS : brokers.get(address.port() - 1)) {
            case RESPONDS -> probe.complete(null);
            case REFUSES -> fail.run();
            case DROPS_PACKETS -> eventLoop.schedule(fail, 10, TimeUnit.SECONDS);
            case HANGS -> {}
        }
        probes.add(probe);
        return probe;
    }

    private void leave(Broker... old) {
        time.freezeTime();
        brokers.addAll(List.of(old));
        MetadataResponseData metadata = new MetadataResponseData().setClusterId("old");
        IntStream.rangeClosed(1, old.length)
                .forEach(id -> metadata.brokers()
                        .add(new MetadataResponseData.MetadataResponseBroker()
                                .setNodeId(id)
                                .setHost("old")
                                .setPort(id)));
        learn(metadata);
        assertThatThrownBy(() -> learn(new MetadataResponseData().setClusterId("new")))
                .isInstanceOf(OtherClusterException.class);
    }

    private void learn(MetadataResponseData metadata) {
        new ConnectionAddresses(book, BOOTSTRAP, BOOTSTRAP).learn(metadata);
    }

    /** Lets a new client retry each second. */
    private boolean isKeptFor(long seconds) {
        for (long i = 0; i < seconds && book.knownClusterId().isPresent(); i++) {
            search.request();
            time.advanceTimeBy(1, TimeUnit.SECONDS);
            time.runPendingTasks();
            time.runPendingTasks();
        }
        return book.knownClusterId().isPresent();
    }

    @Test
    void brokers_that_refuse_connections_are_given_up_within_a_second() {
        leave(Broker.REFUSES, Broker.REFUSES, Broker.REFUSES);

        assertThat(isKeptFor(1)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"HANGS", "DROPS_PACKETS"})
    void one_silent_broker_is_given_up_after_the_request_timeout_of_kafka(Broker silent) {
        leave(Broker.REFUSES, silent);

        assertThat(isKeptFor(REQUEST_TIMEOUT)).isTrue();
        assertThat(isKeptFor(1)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"HANGS", "DROPS_PACKETS"})
    void several_silent_brokers_are_given_up_after_the_rebootstrap_trigger_of_kafka(Broker silent) {
        leave(silent, silent, Broker.REFUSES);

        assertThat(isKeptFor(REBOOTSTRAP_TRIGGER)).isTrue();
        assertThat(isKeptFor(1)).isFalse();
        assertThat(probes).allMatch(CompletableFuture::isDone);
    }

    @Test
    void one_broker_that_responds_keeps_a_cluster_without_clients_and_is_rarely_asked() {
        leave(Broker.HANGS, Broker.RESPONDS);

        assertThat(isKeptFor(1000)).isTrue();
        assertThat(probes).hasSizeLessThan(3 * 100);
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSES", "DROPS_PACKETS"})
    void a_broker_that_returns_during_a_search_keeps_its_cluster(Broker away) {
        leave(Broker.HANGS, Broker.HANGS, away);
        assertThat(isKeptFor(100)).isTrue();

        brokers.set(2, Broker.RESPONDS);

        assertThat(isKeptFor(1000)).isTrue();
    }

    @Test
    void silent_brokers_that_begin_to_refuse_connections_end_the_wait() {
        leave(Broker.DROPS_PACKETS, Broker.DROPS_PACKETS);
        assertThat(isKeptFor(15)).isTrue();

        brokers.replaceAll(any -> Broker.REFUSES);

        assertThat(isKeptFor(10)).isFalse();
    }

    @Test
    void a_pause_of_the_proxy_is_no_silence_of_the_brokers() {
        leave(Broker.DROPS_PACKETS);
        assertThat(isKeptFor(3)).isTrue();

        time.advanceTimeBy(1, TimeUnit.HOURS);

        assertThat(isKeptFor(20)).isTrue();
    }
}
