package dev.topoxy.it.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.topoxy.app.docs.Example;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.filters.testkit.Topologies;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs users in with the documented command and settings: Chromium, oauth2-proxy, and Keycloak as the provider. */
class SingleSignOnIT {

    private static final String DOCUMENT = "docs/security.md";
    private static final String GROUPS = "api/v1/clusters/main/groups/";
    private static final String ALERT_LINK = "#/main/applications/shared-rates";
    private static final String TOKEN = "token-of-the-administrator";

    /** What a caller would send to pose as an administrator. */
    private static final String FORGED_HEADERS =
            "-H 'X-Forwarded-Email: operator@example.com' -H 'X-Forwarded-Groups: platform'";

    @TempDir
    private static Path home;

    private static final List<ChildJvm> servers = new ArrayList<>();
    private static Shell shell;

    @BeforeAll
    static void start() throws IOException {
        // Keycloak takes minutes to start while other tests use the cores.
        shell = new Shell(home, Duration.ofMinutes(6));
        shell.assumeInstalled("oauth2-proxy", "curl");
        int provider = FreePorts.one();
        int reverseProxy = FreePorts.one();
        // Chromium resolves this name to the loopback address, and accepts secure cookies from it without TLS.
        shell.replace("https://topoxy.example.com", "http://topoxy.localhost:" + reverseProxy);
        shell.replace("topoxy.example.com", "topoxy.localhost");
        shell.replace("https://login.example.com", "http://127.0.0.1:" + provider);
        shell.replace("0.0.0.0:4180", "127.0.0.1:" + reverseProxy);
        shell.replace("127.0.0.1:9190", "127.0.0.1:" + FreePorts.one());
        shell.export("OAUTH2_PROXY_CLIENT_SECRET", "client-secret");
        for (String secret : List.of("OAUTH2_PROXY_COOKIE_SECRET", "OAUTH2_PROXY_BASIC_AUTH_PASSWORD")) {
            shell.export(
                    secret, shell.run(Example.find(DOCUMENT, "rand -hex 16")).strip());
        }

        startKeycloak(provider);
        startTopoxy();
        servers.add(shell.startServer(Example.find(DOCUMENT, "oauth2-proxy --provider"), "Cookie settings"));
        shell.expect("curl -s http://0.0.0.0:4180/ping || true", "OK");
        List.of("orders-eu", "shared-rates", "billing").forEach(SingleSignOnIT::publish);
    }

    private static void startKeycloak(int port) throws IOException {
        shell.run(
                "mkdir keycloak; tar -xzf '" + KafkaArtifacts.keycloakArchive() + "' -C keycloak --strip-components 1");
        shell.write(
                "keycloak/data/import/staff-realm.json",
                Files.readString(
                        Example.ROOT.resolve("proxy-it/src/test/resources/dev/topoxy/it/docs/staff-realm.json")));
        shell.export("JAVA_OPTS", "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        // In two steps, because each is slow on a busy machine.
        shell.run("keycloak/bin/kc.sh build --db dev-file");
        servers.add(shell.startServer(
                "keycloak/bin/kc.sh start --optimized --import-realm --cache local --hostname-strict false"
                        + " --http-enabled true --http-host 127.0.0.1 --http-port " + port,
                "Listening on"));
    }

    private static void startTopoxy() throws IOException {
        shell.write(
                "topoxy.yaml",
                Example.find(DOCUMENT, "sso:")
                        + """
              listen: 127.0.0.1:9190
              token: %s
            clusters:
              - bootstrap.servers: %s
                listen: 127.0.0.1:%d
            """.formatted(
                                        TOKEN,
                                        SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap(),
                                        FreePorts.consecutive(ProxyProcess.PORTS)));
        shell.write(
                "topology.txt",
                Topologies.orders(Topologies.Topics.withPrefix("")).describe().toString());
        shell.export("DISTRIBUTION", Workspace.distribution().toString());
        assertThat(shell.run("\"$DISTRIBUTION\"/bin/topoxy check --config topoxy.yaml"))
                .doesNotContain("admin.sso");
        servers.add(shell.startServer("\"$DISTRIBUTION\"/bin/topoxy --config topoxy.yaml", "Ready."));
    }

    @AfterAll
    static void stop() {
        servers.forEach(ChildJvm::stop);
        shell.close();
    }

    private static void publish(String application) {
        shell.run("curl -fsS -H 'Authorization: Bearer " + TOKEN + "' --data-binary @topology.txt"
                + " http://127.0.0.1:9190/" + GROUPS + application + "/topology");
    }

    /** Follows the link of an alert through Keycloak's form in a new browser, and then opens the overview. */
    private static Browser signIn(String user) throws IOException {
        Browser browser = Browser.start(home).orElseGet(() -> abort("Chromium is not installed"));
        try {
            browser.open(shell.resolve("https://topoxy.example.com/" + ALERT_LINK));
            browser.await("document.querySelector('button[type=submit]') && document.readyState === 'complete'");
            browser.click("button[type=submit]");
            browser.await("document.querySelector('#kc-login') && document.readyState === 'complete'");
            browser.type("#username", user);
            browser.type("#password", "password");
            browser.press("Enter");
            browser.await("document.body?.textContent.includes('Signed in as" + user + "@example.com')");
            browser.await("location.hash.startsWith('" + ALERT_LINK + "')");
            browser.evaluate("location.hash = '#/'");
            awaitApplication(browser, "shared-rates");
            return browser;
        } catch (RuntimeException e) {
            browser.close();
            throw e;
        }
    }

    private static void awaitApplication(Browser browser, String application) {
        browser.await("document.querySelector('main [href$=\"/" + application + "\"]')");
    }

    private static String text(Browser browser) {
        return browser.evaluate("document.body.textContent").asText();
    }

    /** Returns the status of a request of the page, with the options of {@code fetch}. */
    private static int status(Browser browser, String path, String options) {
        return browser.evaluate("fetch('" + path + "', {" + options + "}).then(response => response.status)")
                .asInt();
    }

    private static int publishFromPage(Browser browser, String application) {
        return status(
                browser,
                GROUPS + application + "/topology",
                "method: 'POST', body: atob('" + shell.run("base64 -w0 topology.txt") + "')");
    }

    @Test
    void the_platform_team_sees_all_applications_and_administers() throws IOException {
        try (Browser browser = signIn("operator")) {
            assertThat(text(browser)).contains("orders-eu", "billing");
            assertThat(status(browser, "api/v1/loggers", "")).isEqualTo(200);
        }
    }

    @Test
    void a_team_sees_its_applications_with_live_updates_and_publishes_only_those() throws IOException {
        try (Browser browser = signIn("developer")) {
            assertThat(text(browser)).contains("orders-eu").doesNotContain("billing");
            assertThat(publishFromPage(browser, "billing")).isEqualTo(403);
            assertThat(status(browser, "api/v1/loggers", "")).isEqualTo(403);

            // A stream of the test's own shows that updates arrive as events, whatever else the page requests.
            browser.evaluate("""
                window.events = '';
                fetch('api/v1/clusters/main/events').then(response => {
                  response.body.pipeThrough(new TextDecoderStream())
                      .pipeTo(new WritableStream({write: text => { window.events += text; }}));
                })""");
            browser.await("events.includes('orders-eu')");
            publish("billing-us");
            assertThat(publishFromPage(browser, "orders-us")).isBetween(200, 201);

            browser.await("events.includes('orders-us')");
            awaitApplication(browser, "orders-us");
            assertThat(browser.evaluate("events").asText()).doesNotContain("billing");
        }
    }

    @Test
    void a_user_without_groups_gains_nothing_by_sending_headers() throws IOException {
        try (Browser browser = signIn("guest")) {
            assertThat(text(browser)).doesNotContain("orders-eu", "billing");
            assertThat(publishFromPage(browser, "shared-rates")).isEqualTo(403);

            String forged = "headers: {'X-Forwarded-Email': 'operator@example.com', 'X-Forwarded-Groups': 'platform'}";
            assertThat(status(browser, GROUPS + "shared-rates", forged)).isEqualTo(200);
            assertThat(status(browser, GROUPS + "billing", forged)).isEqualTo(404);
            assertThat(status(browser, "api/v1/loggers", forged)).isEqualTo(403);
        }
    }

    @Test
    void headers_without_a_sign_in_give_no_access_even_from_the_trusted_address() {
        String status = "curl -s -o /dev/null -w '%{http_code}' " + FORGED_HEADERS;
        String direct = " http://127.0.0.1:9190/api/v1/clusters";

        assertThat(shell.run(status + " http://0.0.0.0:4180/api/v1/clusters")).isEqualTo("401");
        assertThat(shell.run(status + direct)).isEqualTo("401");
        assertThat(shell.run(status + " -u operator:password" + direct)).isEqualTo("401");
        assertThat(shell.run(status + " -u \"operator:$OAUTH2_PROXY_BASIC_AUTH_PASSWORD\"" + direct))
                .isEqualTo("200");
    }
}
