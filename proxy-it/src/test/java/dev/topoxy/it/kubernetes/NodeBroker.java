package dev.topoxy.it.kubernetes;

import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.process.Shell;
import java.io.IOException;
import org.apache.kafka.common.Uuid;

/**
 * A Kafka 4.3 broker in the network of the node, with TLS, SCRAM, Kerberos and ACLs. The users {@code admin} and
 * {@code orders} may do everything, and all others nothing. The broker ends with the node. Its process id is in
 * {@code broker.pid}.
 */
final class NodeBroker {

    static final String ADDRESS = "10.88.0.1:9093";

    private static final String SETTINGS = """
            node.id=1
            process.roles=broker,controller
            log.dirs=kafka
            controller.quorum.voters=1@127.0.0.1:9091
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=PLAINTEXT
            listeners=CONTROLLER://127.0.0.1:9091,PLAINTEXT://127.0.0.1:9092,SASL_SSL://%s
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL
            ssl.keystore.location=broker.p12
            ssl.keystore.password=%s
            sasl.enabled.mechanisms=SCRAM-SHA-512,GSSAPI
            sasl.kerberos.service.name=kafka
            listener.name.sasl_ssl.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required \
                isInitiator=false useKeyTab=true storeKey=true keyTab="broker.keytab" principal="kafka/10.88.0.1";
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS;User:admin;User:orders
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            group.streams.initial.rebalance.delay.ms=0
            log.cleaner.dedupe.buffer.size=4194304
            broker.session.timeout.ms=120000
            """.formatted(ADDRESS, SelfSigned.PASSWORD);

    private NodeBroker() {}

    /** Starts the broker, and provides what docs/sidecars.md asks for: Kafka's tools, and the files with logins. */
    static void start(Shell shell) throws IOException {
        SelfSigned.make(shell.home(), "broker", "CN=broker", "ip:10.88.0.1");
        NodeKdc.start(shell);
        NodeKdc.addPrincipal(shell, "kafka/10.88.0.1", "broker.keytab");
        shell.write("broker.properties", SETTINGS);
        shell.write("admin.properties", login("admin"));
        shell.write("login/client.properties", login("topoxy"));
        KafkaTools tools = new KafkaTools(KafkaArtifacts.V4_4);
        shell.write("bin/kafka-acls.sh", tools.script(KafkaTools.ACLS));
        shell.write("bin/kafka-configs.sh", tools.script("org.apache.kafka.tools.ConfigCommand"));
        shell.write("bin/kafka-streams-groups.sh", tools.script(KafkaTools.STREAMS_GROUPS));
        shell.write("bin/broker", new KafkaTools(KafkaArtifacts.V4_3).script("dev.topoxy.testkit.broker.BrokerMain"));
        shell.run("chmod +x bin/*; cp broker-trust.p12 login");
        shell.startServer(
                "env " + NodeKdc.JAVA_VARIABLE
                        + " sh -c 'echo $$ > broker.pid; exec \"$@\"' - broker broker.properties format -c broker.properties --cluster-id="
                        + Uuid.randomUuid()
                        + " --add-scram=SCRAM-SHA-512=[name={admin,orders,topoxy,topoxy-{orders,payments,viewer}},password=secret] > broker.log 2>&1",
                "");
        shell.expect("cat broker.log; : < /dev/tcp/10.88.0.1/9093 && echo listening", "listening");
    }

    /** Gives the running broker another keystore, whose certificate must have the same names. */
    static void useKeystore(Shell shell, String keystore) {
        shell.run("kafka-configs.sh --bootstrap-server 127.0.0.1:9092 --alter --broker 1"
                + " --add-config listener.name.sasl_ssl.ssl.keystore.location=" + keystore);
    }

    /** Returns the {@code client.properties} of a user. */
    static String login(String user) {
        return """
                bootstrap.servers=%s
                security.protocol=SASL_SSL
                ssl.truststore.location=broker-trust.p12
                ssl.truststore.password=%s
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%s" password="secret";
                """.formatted(ADDRESS, SelfSigned.PASSWORD, user);
    }
}
