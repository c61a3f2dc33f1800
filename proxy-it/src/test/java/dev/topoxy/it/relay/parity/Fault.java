package dev.topoxy.it.relay.parity;

import dev.topoxy.core.address.BrokerProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A row of the table: a setup, what happens in it, and what becomes of a producer's records. */
final class Fault {

    /** The addresses that a row can use. Each row has its own port on all of them. */
    static final String OLD = "127.0.0.2";

    static final String NEW = "127.0.0.3";
    static final String BOOTSTRAP = "127.0.0.4";
    static final String BROKEN = "127.0.0.5";
    static final String LOAD_BALANCER = "127.0.0.6";

    /** Resolves to {@link #BROKEN} and then {@link #OLD}. */
    static final String TWO_ADDRESSES = "two.test";

    /** Resolves to {@link #OLD}, also with a dot at its end. */
    static final String NAME = "kafka.test";

    /** Resolves to {@link #BOOTSTRAP}, until the one row that uses it points it elsewhere. */
    static final String REPOINTED = "repointed.test";

    static final String HOSTS_FILE = """
            127.0.0.1 localhost
            %1$s %3$s
            %2$s %3$s
            %2$s %4$s %4$s.
            %5$s %6$s
            """.formatted(BROKEN, OLD, TWO_ADDRESSES, NAME, BOOTSTRAP, REPOINTED);

    /** Makes a JVM see a change of the hosts file at once. */
    static final String NO_DNS_CACHE = "-Dsun.net.inetaddr.ttl=0";

    enum Library {
        JAVA,
        LIBRDKAFKA
    }

    /** Where the records of a producer end up. */
    enum Outcome {
        ONE_CLUSTER,
        BOTH_CLUSTERS,
        NOWHERE
    }

    /** Plays a fault, and returns the producers whose outcome counts. */
    @FunctionalInterface
    interface Script {
        FaultStage.Producers play(FaultStage stage) throws Exception;
    }

    /**
     * What the proxy must show in its readiness, its metric and exactly one warning.
     *
     * @param fix words of the warning
     */
    record Report(BrokerProblem.Kind kind, String fix) {}

    final String name;
    final Script script;
    List<Library> libraries = List.of(Library.JAVA);
    String oldAdvertises = OLD;
    String newAdvertises = NEW;
    List<String> bootstrapHosts = List.of(BOOTSTRAP);
    boolean twoNodes;
    boolean twoGateways;
    boolean sameClusterId;
    boolean kafkaStore;
    boolean movingBroker;
    boolean monitored;
    boolean timed;
    boolean asksDoctor;
    Optional<Map<String, String>> tls = Optional.empty();
    Outcome directly = Outcome.ONE_CLUSTER;
    Outcome proxied = Outcome.ONE_CLUSTER;
    Optional<String> worseBecause = Optional.empty();
    Optional<Report> report = Optional.empty();

    Fault(String name, Script script) {
        this.name = name;
        this.script = script;
    }

    Fault alsoWithLibrdkafka() {
        libraries = List.of(Library.values());
        return this;
    }

    Fault bootstrappedAt(String... hosts) {
        bootstrapHosts = List.of(hosts);
        return this;
    }

    /** Lets the brokers of both clusters advertise this host. */
    Fault advertised(String host) {
        oldAdvertises = host;
        newAdvertises = host;
        return this;
    }

    /** Uses one host as bootstrap server and as the advertised address. */
    Fault allAt(String host) {
        return bootstrappedAt(host).advertised(host);
    }

    /** Uses both nodes of the twin cluster, at their own addresses, and the proxy's automatic ports. */
    Fault withTwoNodes() {
        twoNodes = true;
        return this;
    }

    /** Gives the row two gateways, which share an address on {@link #LOAD_BALANCER}. */
    Fault withTwoGateways() {
        twoGateways = true;
        return this;
    }

    /** Makes the new cluster one that has the id of the old one. */
    Fault withSameClusterId() {
        sameClusterId = true;
        return this;
    }

    /** Lets the old cluster also advertise {@link #NEW}, to the connections of {@link FaultStage#movedBroker}. */
    Fault withMovingBroker() {
        movingBroker = true;
        return this;
    }

    /** Lets the proxy monitor applications, and so ask them for metrics. */
    Fault monitored() {
        monitored = true;
        return this;
    }

    /** Plays the row only after those above it have ended, because it compares short times. */
    Fault timed() {
        timed = true;
        return this;
    }

    /**
     * Gives the proxy a {@code kafka} description store, with Kafka clients of its own. It must store and return a
     * description once the first producers write, and again after the fault.
     */
    Fault withKafkaStore() {
        kafkaStore = true;
        return this;
    }

    /** Gives the direct producer and the proxy the same TLS settings: these, and by default the usual truststore. */
    Fault withTls(Map<String, String> settings) {
        tls = Optional.of(settings);
        return this;
    }

    /** Runs {@code doctor} at the end, which must pass if and only if records get through the proxy. */
    Fault alsoAskingDoctor() {
        asksDoctor = true;
        return this;
    }

    /** Expects another outcome than {@link Outcome#ONE_CLUSTER}, directly and through the proxy. */
    Fault endsIn(Outcome outcome) {
        directly = outcome;
        proxied = outcome;
        return this;
    }

    /** Excuses that nothing gets through the proxy. The row fails if that is no longer so. */
    Fault blockedByProxyBecause(String reason) {
        proxied = Outcome.NOWHERE;
        worseBecause = Optional.of(reason);
        return this;
    }

    Fault reportedAs(BrokerProblem.Kind kind, String fix) {
        report = Optional.of(new Report(kind, fix));
        return this;
    }
}
