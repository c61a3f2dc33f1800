package dev.topoxy.it.security;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.it.security.SecuredTargets.SecuredTarget;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.Grant;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.streams.StreamsApp;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Streams applications that log in through the proxy with minimal permissions. */
class SecuredStreamsIT {

    private static final AclCase APPLICATION = AclCase.READ_AND_TOPICS;
    private static final AclCase READER = AclCase.DESCRIBE_ONLY;
    private static final AclCase UNAUTHORIZED = AclCase.NOTHING;

    private static SecuredTargets targets;

    @BeforeAll
    static void start() throws Exception {
        targets = SecuredTargets.start();
    }

    @AfterAll
    static void stop() {
        targets.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512"})
    void an_application_with_minimal_permissions_can_push_its_description(String mechanism) throws Exception {
        SecuredTarget target = targets.proxied();
        String name = "secured-" + mechanism.toLowerCase(Locale.ROOT);
        StreamsApp.Setup setup =
                StreamsApp.Setup.of(target.bootstrap(), name).withSettings(settings(mechanism, APPLICATION));
        target.cluster().createTopics(2, setup.topics().all().toArray(String[]::new));
        try (Admin admin = target.cluster().admin()) {
            Grant.createAcls(admin, APPLICATION.user(), List.of(Grant.onGroup(READ, name), Grant.onTopics(ALL, name)));
            Grant.createAcls(
                    admin, READER.user(), List.of(Grant.onGroup(DESCRIBE, name), Grant.onTopics(DESCRIBE, name)));
        }

        try (StreamsApp app = StreamsApp.start(setup)) {
            var description = NativeTopology.awaitStatus(
                    client(mechanism, READER), name, StreamsGroupTopologyDescriptionStatus.AVAILABLE);
            assertThat(description.topologyDescription()).isPresent();
            assertThat(app.failure()).isEmpty();
            try (Admin unauthorized = Admin.create(client(mechanism, UNAUTHORIZED))) {
                assertThatThrownBy(() -> NativeTopology.describe(unauthorized, name))
                        .hasRootCauseInstanceOf(GroupAuthorizationException.class);
            }
        }
    }

    private static Map<String, Object> client(String mechanism, AclCase user) {
        Map<String, Object> all = new HashMap<>(settings(mechanism, user));
        all.put("bootstrap.servers", targets.proxied().bootstrap());
        return all;
    }

    private static Map<String, String> settings(String mechanism, AclCase user) {
        return mechanism.equals("PLAIN")
                ? BrokerSasl.plainClient(user.user(), user.password())
                : BrokerSasl.scramClient(mechanism, user.user(), user.password());
    }
}
