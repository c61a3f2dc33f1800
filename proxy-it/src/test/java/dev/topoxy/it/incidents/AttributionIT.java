package dev.topoxy.it.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.harness.ProxyApi;
import dev.topoxy.testkit.incident.IncidentStage;
import dev.topoxy.testkit.incident.Scene;
import dev.topoxy.testkit.incident.Setup;
import dev.topoxy.testkit.process.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Real clients with one address and one client id, under the brokers' ACLs. */
class AttributionIT {
    private static final ClusterSpec CLUSTER = ClusterSpec.of(KafkaArtifacts.V4_3)
            .withSasl(BrokerSasl.withAdmin()
                    .withPlainUser(Scene.USER, Scene.PASSWORD)
                    .withPlainUser("bob", "bob-secret"));

    @Test
    void an_application_gets_its_own_errors_and_other_clients_with_its_name_are_listed_as_rejected() throws Exception {
        try (IncidentStage stage = new IncidentStage(CLUSTER, Map.of(), Workspace.target("attribution"));
                Scene shop = new Scene(stage, "shop", Setup.CLASSIC.secured())) {
            stage.admin
                    .createAcls(List.of(allowAll(ResourceType.TOPIC), allowAll(ResourceType.GROUP)))
                    .all()
                    .get();
            ProxyApi proxy = stage.proxies(shop.setup.route()).get(0).api();
            shop.settings.put("client.id", "app");
            shop.feed(4);
            shop.start(shop.copying());
            shop.awaitProgress();

            assertThatThrownBy(() -> write(shop, "bob", "bob-secret")).hasCauseInstanceOf(AuthorizationException.class);
            assertThatThrownBy(() -> join(shop, "bob", "bob-secret")).isInstanceOf(AuthorizationException.class);
            await().atMost(Scene.PATIENCE).untilAsserted(() -> {
                // The next heartbeat of its namesake clears a failed login, perhaps before a diagnosis lists it.
                assertThatThrownBy(() -> join(shop, Scene.USER, "guess")).isInstanceOf(AuthenticationException.class);
                JsonNode rejected = proxy.applications().path("rejectedClients");
                assertThat(rejected.findValuesAsText("title"))
                        .contains("User alice cannot log in")
                        .anyMatch(title -> title.startsWith("User bob may not"));
                assertThat(rejected.findValuesAsText("clientId")).containsOnly("app");
            });

            // The heartbeat that clears the failed login precedes this time.
            await().during(Duration.ofSeconds(6))
                    .atMost(Scene.PATIENCE)
                    .until(() -> titles(proxy).isEmpty());
            shop.deny(AclOperation.WRITE, ResourceType.TOPIC, shop.output);

            await().atMost(Scene.PATIENCE).until(() -> !titles(proxy).isEmpty());
            assertThat(titles(proxy)).first().isEqualTo("User alice may not write to output topic " + shop.output);
            assertThat(titles(proxy)).noneMatch(title -> title.contains("bob") || title.contains("log in"));
        }
    }

    @Test
    void a_consumer_that_an_application_s_group_refuses_is_listed_although_its_client_id_is_a_member_elsewhere()
            throws Exception {
        try (IncidentStage stage = new IncidentStage(CLUSTER, Map.of(), Workspace.target("attribution-refused"));
                Scene classic = new Scene(stage, "orders", Setup.CLASSIC);
                Scene streams = new Scene(stage, "billing", Setup.STREAMS);
                Scene reports = new Scene(stage, "reports", Setup.CLASSIC)) {
            ProxyApi proxy = stage.proxies(classic.setup.route()).get(0).api();
            List<String> refused = new ArrayList<>();
            for (Scene application : List.of(classic, streams)) {
                application.start(application.copying());
                application.awaitRunning();
                for (String protocol : List.of("classic", "consumer")) {
                    String clientId = protocol + "-listener-of-" + application.name;
                    refused.add(clientId);
                    try (var consumer = listener(application, clientId, protocol)) {
                        assertThatThrownBy(() -> consumer.poll(Scene.PATIENCE)).isInstanceOf(KafkaException.class);
                    }
                    try (var namesake = listener(reports, clientId, "consumer")) {
                        await().atMost(Scene.PATIENCE).pollInSameThread().until(() -> {
                            namesake.poll(Duration.ofMillis(100));
                            return proxy.details(reports.name).toString().contains(clientId);
                        });
                    }
                }
            }

            await().atMost(Scene.PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    proxy.applications().path("rejectedClients").findValuesAsText("clientId"))
                            .containsAll(refused));
        }
    }

    private static KafkaConsumer<String, String> listener(Scene scene, String clientId, String protocol) {
        Properties settings = scene.clientSettings();
        settings.putAll(Map.of("client.id", clientId, "group.id", scene.name, "group.protocol", protocol));
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(scene.input));
        return consumer;
    }

    private static List<String> titles(ProxyApi proxy) {
        return proxy.details("shop").path("problems").findValuesAsText("title");
    }

    private static AclBinding allowAll(ResourceType type) {
        return new AclBinding(
                new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL),
                new AccessControlEntry("User:" + Scene.USER, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static Properties settings(Scene scene, String clientId, String user, String password) {
        Properties settings = scene.clientSettings();
        settings.putAll(BrokerSasl.plainClient(user, password));
        settings.put("client.id", clientId);
        return settings;
    }

    private static void write(Scene scene, String user, String password) throws Exception {
        Properties settings = settings(scene, "app-StreamThread-1-producer", user, password);
        settings.put("enable.idempotence", false);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(scene.output, "value")).get();
        }
    }

    private static void join(Scene scene, String user, String password) {
        Properties settings = settings(scene, "app-StreamThread-1-consumer", user, password);
        settings.put("group.id", scene.name);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(scene.input));
            consumer.poll(Scene.PATIENCE);
        }
    }
}
