package dev.topoxy.app.cli;

import dev.topoxy.app.config.cluster.ClusterConfig;
import dev.topoxy.core.address.HostPort;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.kafka.KafkaTopologyStore;
import dev.topoxy.filters.description.store.kafka.TeamTopicsCheck;
import dev.topoxy.filters.description.store.kafka.TopicCheck;
import dev.topoxy.monitor.share.fleet.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;

/**
 * Runs the checks of {@code topoxy doctor} against one cluster: connection, broker features, login, addresses, ACLs and
 * Topoxy's topics. The checks change nothing in the cluster. If the connection or the login fails, the checks that need
 * it are skipped. So are the checks of features that the settings turn off.
 */
final class Doctor {

    private static final String LOGIN = "login";
    static final String CLIENT_LOGIN = "client login";
    static final String BROKER_ADDRESSES = "broker addresses";

    private static final Map<String, Object> ADMIN = Map.of(
            AdminClientConfig.CLIENT_ID_CONFIG, "topoxy-doctor",
            AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, 5_000,
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, 10_000);

    private final ClusterConfig cluster;
    private final KafkaAccess access;
    private final Optional<Map<String, String>> kafkaStore;
    private final boolean hasClients;
    private final boolean isGateway;
    private final Optional<HostAclCheck> hostAcls;
    private final List<DoctorFinding> findings = new ArrayList<>();

    /**
     * @param kafkaStore the settings of the {@code kafka} description store whose topics are checked, if any
     */
    Doctor(ClusterConfig cluster, Mode mode, Optional<Map<String, String>> kafkaStore) {
        this.cluster = cluster;
        this.kafkaStore = kafkaStore;
        this.hasClients = mode != Mode.VIEWER;
        this.isGateway = mode == Mode.GATEWAY;
        this.hostAcls = HostAclCheck.of(mode, cluster.listen());
        this.access = cluster.access();
    }

    List<DoctorFinding> examine() throws InterruptedException {
        if (cluster.upstream().sendsProxyHeader()) {
            findings.add(DoctorFinding.unknown(
                    "connection",
                    "Topoxy's own clients send no PROXY header",
                    "run doctor with an address of the brokers that needs none"));
            hostAcls.ifPresent(check -> findings.add(check.cannotCheck("doctor has not connected")));
            return findings;
        }
        List<HostPort> servers = cluster.upstream().bootstrapServers();
        List<ConnectionCheck> checks = ConnectionCheck.of(servers, access.tls());
        // A broker that is down does no harm among the bootstrap servers, but a client that picks a controller fails.
        ConnectionCheck decisive = checks.stream()
                .filter(ConnectionCheck::isController)
                .findFirst()
                .or(() -> checks.stream()
                        .filter(check -> check.versions().isPresent())
                        .findFirst())
                .orElse(checks.get(0));
        findings.add(decisive.finding());
        if (decisive.versions().isPresent()) {
            var features = new FeatureChecks(cluster, decisive.versions().get());
            findings.addAll(hasClients ? features.findings() : List.of(features.version()));
            HostPort server = servers.get(checks.indexOf(decisive));
            examineWithLogin(server);
            if (hasClients) {
                examineCredentialsOfClients(server);
                findings.add(new AddressChecks(cluster).proxy());
            }
        }
        return findings;
    }

    /** Returns the first reason why Topoxy cannot connect to the brokers or log in, if there is one. */
    Optional<DoctorFinding> whyNoAccess() throws InterruptedException {
        return examine().stream()
                .filter(finding -> finding.answer() == DoctorFinding.Answer.NO)
                .filter(finding ->
                        Set.of(ConnectionCheck.SUBJECT, LOGIN, BROKER_ADDRESSES).contains(finding.subject()))
                .findFirst();
    }

    private void examineWithLogin(HostPort server) throws InterruptedException {
        List<String> mechanisms =
                access.login().isEmpty() ? ConnectionCheck.mechanisms(server, access.tls()) : List.of();
        if (!mechanisms.isEmpty()) {
            examineWithoutLogin(server, mechanisms);
            return;
        }
        var failures = new AuthenticationFailures(LOGIN, access, server);
        Admin admin;
        try {
            admin = access.admin(ADMIN);
        } catch (KafkaException e) {
            findings.add(failures.explain(e));
            return;
        }
        try {
            Collection<Node> nodes = admin.describeCluster().nodes().get();
            findings.add(DoctorFinding.yes(
                    LOGIN,
                    access.login()
                            .map(login -> "accepted with " + login.mechanism())
                            .orElse(access.hasCredentials() ? "with the client certificate" : "not required")));
            passThrough(server).ifPresent(findings::add);
            AddressChecks addresses = new AddressChecks(cluster);
            findings.add(hasClients ? addresses.brokers(nodes) : addresses.brokersOfViewer(nodes));
            if (cluster.queries()) {
                findings.add(new QueryRightsCheck(cluster, admin).finding());
            }
            if (hostAcls.isPresent()) {
                findings.add(hostAcls.get().finding(admin));
            }
            examineStore();
        } catch (ExecutionException e) {
            findings.add(failures.explain(Objects.requireNonNullElse(e.getCause(), e)));
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** Checks the credentials with which Topoxy authenticates for its clients, unless they are its own. */
    private void examineCredentialsOfClients(HostPort server) throws InterruptedException {
        KafkaAccess relay = KafkaAccess.of(cluster.upstream(), access.plugins());
        if (relay.login().isEmpty() || relay.login().equals(access.login())) {
            return;
        }
        var failures = new AuthenticationFailures(CLIENT_LOGIN, relay, server);
        try (Admin admin = relay.admin(ADMIN)) {
            admin.describeCluster().nodes().get();
            findings.add(DoctorFinding.yes(
                    CLIENT_LOGIN, "accepted with " + relay.login().get().mechanism()));
        } catch (KafkaException e) {
            findings.add(failures.explain(e));
        } catch (ExecutionException e) {
            findings.add(failures.explain(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    private Optional<DoctorFinding> passThrough(HostPort server) {
        return access.login().filter(login -> hasClients).flatMap(new PassThroughCheck(cluster, server)::with);
    }

    private void examineWithoutLogin(HostPort server, List<String> mechanisms) throws InterruptedException {
        boolean storeNeedsLogin = kafkaStore
                .filter(store -> !KafkaTopologyStore.hasOwnConnection(store, access))
                .isPresent();
        String required = "the brokers require " + String.join(" or ", mechanisms);
        if (storeNeedsLogin || cluster.queries() || cluster.hasPlugin()) {
            findings.add(DoctorFinding.no(
                            LOGIN,
                            required + ", and Topoxy has no credentials of its own",
                            "for " + (storeNeedsLogin ? "the kafka store" : "its own queries")
                                    + ", set --command-config to a file with credentials")
                    .requiredIf(storeNeedsLogin || cluster.discover()));
        } else {
            findings.add(DoctorFinding.yes(
                    LOGIN, required + " from applications, and Topoxy needs no credentials of its own"));
        }
        if (hasClients) {
            new PassThroughCheck(cluster, server).withoutCredentials(mechanisms).ifPresent(findings::add);
            // The brokers only tell their addresses after a login, so a success here says nothing about those.
            Optional.of(new AddressChecks(cluster).relayed(List.of(server)))
                    .filter(DoctorFinding::isFailure)
                    .ifPresent(findings::add);
        }
        hostAcls.ifPresent(check -> findings.add(check.cannotCheck("Topoxy has no credentials of its own")));
        if (!storeNeedsLogin) {
            examineStore();
        }
    }

    private void examineStore() throws InterruptedException {
        if (kafkaStore.isEmpty()) {
            return;
        }
        Map<String, String> config = kafkaStore.get();
        add("kafka store", TopicCheck.ofDescriptions(config, access));
        // Only the monitor uses the fleet topic.
        if (cluster.monitors()) {
            TopicCheck.ofFleet(config, access, !isGateway).ifPresent(topic -> add("fleet topic", topic));
        }
        TeamTopicsCheck.of(config, access, cluster.monitors()).ifPresent(topics -> add("team topics", topics));
    }

    private void add(String subject, TopicCheck topic) {
        findings.add(topic.fix()
                .map(fix -> DoctorFinding.no(subject, topic.text(), fix))
                .orElseGet(() -> DoctorFinding.yes(subject, topic.text())));
        for (TopicCheck.Flaw flaw : topic.flaws()) {
            findings.add(
                    flaw.isCertain()
                            ? DoctorFinding.no(subject, flaw.problem(), flaw.fix())
                                    .requiredIf(false)
                            : DoctorFinding.unknown(subject, flaw.problem(), flaw.fix()));
        }
    }
}
