package dev.topoxy.app.startup;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.topoxy.app.Topoxy;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminAccess.Token;
import dev.topoxy.app.testkit.SelfSigned;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("long")
class ReloaderTest {

    private static final String LOGINS = """
        admin:
          token: first-token-0123456789
          tokens: [{name: team, token: second-token-0123456789, role: view}]
          sso:
            trusted: 127.0.0.1
            password: sso-password-0123456789
            roles: [{groups: a, role: view}, {groups: b, role: view}]
        """;

    @TempDir
    private static Path directory;

    private static String complete;

    private final List<ProxyConfig> applied = new ArrayList<>();
    private Path path;
    private ConfigFile file;
    private Reloader reloader;

    @BeforeAll
    static void createKeys() {
        SelfSigned keys = SelfSigned.make(directory, "proxy", "CN=proxy", "ip:127.0.0.1");
        complete = """
            clusters:
              - name: main
                bootstrap.servers: 127.0.0.1:9092
                listen: 127.0.0.1:19092
                tls:
                  ssl.keystore.location: %1$s
                  ssl.keystore.password: %3$s
                  ssl.truststore.location: %2$s
                  ssl.truststore.password: %3$s
                  ssl.client.auth: required
                upstream:
                  tls: {}
                  sasl: {sasl.mechanism: PLAIN, sasl.username: proxy, sasl.password: secret}
                proxy.protocol: required
                proxy.protocol.trusted: [10.0.0.0/8]
                topology.description:
                  describe.topics: authorized
              - name: other
                bootstrap.servers: 127.0.0.1:9093
                listen: 127.0.0.1:19192
            """.formatted(keys.keystore(), keys.truststore(), SelfSigned.PASSWORD);
    }

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        path = Files.writeString(home.resolve("topoxy.yaml"), complete);
        ConfigLoader loader = new ConfigLoader(home, Map.of());
        file = new ConfigFile(path, loader);
        reloader = new Reloader(loader.fromFile(path), applied::add);
    }

    /** A change is only read when a second check finds the same file. */
    private void write(String yaml) throws Exception {
        Files.writeString(path, yaml);
        reloader.check(file);
        reloader.check(file);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "\"    tls:\", tls of cluster 'main'",
                "ssl.client.auth, ssl.client.auth of cluster 'main'",
                "upstream:, upstream.tls of cluster 'main'",
                "sasl:, upstream.sasl of cluster 'main'",
                "proxy.protocol.trusted, proxy.protocol.trusted of cluster 'main'",
                "topology.description, describe.topics of cluster 'main'",
                "- name: other, cluster 'other'"
            })
    void a_file_that_is_cut_applies_only_on_request(String cutBefore, String removed) throws Exception {
        write(complete.substring(0, complete.indexOf(cutBefore)));

        assertThat(applied).isEmpty();
        assertThat(reloader.problem().orElseThrow()).contains("removes " + removed, "send SIGHUP");

        reloader.reload(file);

        assertThat(applied).singleElement().isEqualTo(reloader.current());
        assertThat(reloader.problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway", "viewer"})
    void a_file_that_would_lend_the_login_to_other_machines_is_not_applied(String mode) throws Exception {
        write("mode: " + mode + "\n"
                + complete.replace(
                        "listen: 127.0.0.1:19092",
                        "listen: 0.0.0.0:19092\n    advertised: proxy:19092\n    allow.hidden.addresses: true"));
        reloader.reload(file);

        assertThat(applied).isEmpty();
        assertThat(reloader.problem().orElseThrow()).contains("rejected");
    }

    @Test
    void no_cut_of_the_file_is_applied_before_the_last_cluster_has_begun() throws Exception {
        for (int length = 0; length < complete.indexOf("  - name: other"); length++) {
            write(complete.substring(0, length));
        }
        assertThat(applied).isEmpty();

        write(complete);

        assertThat(applied).hasSize(1);
        assertThat(reloader.problem()).isEmpty();
    }

    @Test
    void a_request_does_not_confirm_later_changes() throws Exception {
        reloader.reload(file);
        write(complete.replace("required\n    upstream", "requested\n    upstream"));

        assertThat(applied).hasSize(1);
        assertThat(reloader.problem().orElseThrow()).contains("removes ssl.client.auth of cluster 'main'.");
    }

    @Test
    void an_invalid_file_revokes_what_it_has_removed_and_grants_nothing() throws Exception {
        write(LOGINS + complete);
        AdminAccess all = reloader.admin().access();
        String invalid = LOGINS + complete + "typo: 1";

        assertThat(logOf(invalid.replace("first-token-0123456789", "''").replace("groups: b", "groups: c")))
                .contains("Revoked the token 'admin', roles of single sign-on, which the file has removed or changed");
        AdminAccess remaining = reloader.admin().access();
        assertThat(remaining.tokens()).map(Token::name).containsExactly("team");
        assertThat(remaining.sso().orElseThrow().rules())
                .flatMap(AdminAccess.Rule::groups)
                .containsExactly("a");

        assertThat(logOf("admin: {")).contains("The previous tokens and roles of the admin port still apply");
        assertThat(reloader.admin().access()).isEqualTo(remaining);

        write(invalid.replace("password: sso", "password: new"));
        assertThat(reloader.admin().access().sso()).isEmpty();

        write(invalid);
        assertThat(reloader.admin().access()).isEqualTo(all);
    }

    /** Writes the file, and returns what this has logged. */
    private String logOf(String yaml) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(Topoxy.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            write(yaml);
            return log.list.stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .toList()
                    .toString();
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void other_changes_apply_by_themselves() throws Exception {
        write(complete.replace("password: secret}", "password: renewed}"));

        assertThat(applied).hasSize(1);
    }
}
