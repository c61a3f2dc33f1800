package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.SharedBrokers;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The login, and what the page shows if it gets no data. */
abstract class ConnectionCases extends PageCases {

    private static final String TOKEN = "0123456789abcdef";

    private final Path directory;

    ConnectionCases(Browser browser, RunningShop shop, Path directory) {
        super(browser, shop);
        this.directory = directory;
    }

    @Test
    void without_data_the_page_explains_why() throws Exception {
        open("empty");
        awaitText(".message", "No applications yet");
        try (Browser other = Browser.start(directory).orElseThrow()) {
            other.open(shop.page() + "#/prod-eu/applications/unknown");
            other.await("document.querySelector('.message button')?.textContent === 'Try now'");
        }
    }

    @Test
    void a_view_shows_placeholders_until_its_data_arrives() {
        open("");
        awaitCount(4, ".application-table tbody tr");
        browser.evaluate("""
            new MutationObserver(() => window.placeholder ??= document.querySelector('.skeleton')?.textContent)
              .observe(document.body, {childList: true, subtree: true});
            location.hash = '#/empty';
            """);
        awaitText(".message", "No applications yet");
        assertThat(browser.evaluate("window.placeholder").textValue()).contains("Loading");
        assertThat(count(".skeleton")).isZero();
        assertQuiet();
    }

    @Test
    void a_hidden_tab_has_no_connection() {
        open("");
        browser.evaluate("""
            window.connections = [];
            window.fetch = (send => (path, options) => {
              if (path.includes('/events')) {
                connections.push(options.signal);
              }
              return send(path, options);
            })(window.fetch);
            location.hash = '#/empty';
            """);
        awaitText(".message", "No applications yet");
        browser.whileHidden(() -> browser.await("connections.every(signal => signal.aborted)"));
        browser.await("connections.some(signal => !signal.aborted)");
        assertQuiet();
    }

    @Test
    void a_connection_without_a_response_is_reported() {
        open("");
        // Shortens the time after which a silent connection counts as lost.
        browser.evaluate("window.setTimeout ="
                + " (set => (call, ms) => set(call, [5000, 45000].includes(ms) ? 100 : ms))(window.setTimeout);"
                + " window.fetch = (send => (path, options) => /events|applications/.test(path)"
                + " ? new Promise((done, fail) => options.signal.addEventListener('abort', () => fail(new Error())))"
                + " : send(path, options))(window.fetch);0");
        browser.evaluate("location.hash = '#/" + application("shop", "") + "'");
        awaitText(".message", "The proxy does not respond.");
        assertQuiet();
    }

    /** The first stands for a proxy without room for a stream, the second for a reverse proxy that holds events back. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Promise.resolve(Response.json({detail: 'Full.'}, {status: 503, headers: {'Retry-After': 30}}))",
                "new Promise((done, fail) => options.signal.addEventListener('abort', () => fail(new Error())))"
            })
    void without_events_the_page_polls(String noEvents) {
        open("");
        browser.evaluate("""
            window.polls = 0;
            window.setTimeout = (set => (call, ms) => set(call, ms > 3000 && ms < 7000 ? 300 : ms))(window.setTimeout);
            window.fetch = (send => (path, options) => {
              polls += path.endsWith('/applications/shop');
              return path.includes('/events') ? %s : send(path, options);
            })(window.fetch);
            location.hash = '#/%s';
            """.formatted(noEvents, application("shop", "")));
        browser.await("polls > 2 && document.querySelector('.live-now') && document.querySelector('h1')"
                + "?.textContent.includes('shop')");

        browser.evaluate("location.hash = '#/'");
        awaitCount(4, ".application-table tbody tr");
        assertThat(count(".stale-banner")).isZero();
        assertQuiet();
    }

    @Test
    void the_page_works_while_cookies_are_blocked() {
        open("");
        browser.evaluate("for (const storage of ['localStorage', 'sessionStorage']) {"
                + " Object.defineProperty(window, storage, {get() {throw new Error('Cookies are blocked.');}});} 0");
        // Runs again what reads the storage when the page starts.
        browser.evaluate("import(location.origin + '/lib/api.js?again').then(({setToken}) => setToken(''))");
        browser.evaluate("new Promise(done => {const script = document.createElement('script');"
                + " script.src = 'lib/theme.js?again'; script.onload = () => done(); document.head.append(script);})");
        browser.evaluate("document.querySelector('[aria-label^=Switch]').click()");
        assertThat(browser.evaluate("document.documentElement.dataset.theme").textValue())
                .isEqualTo("dark");
        assertQuiet();
    }

    @Test
    void the_page_asks_for_the_token_and_survives_a_restart_of_the_proxy() throws Exception {
        KafkaCluster cluster = SharedBrokers.of(KafkaArtifacts.V4_3);
        String admin = "127.0.0.1:" + FreePorts.consecutive(1);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        Path config = Files.writeString(
                directory.resolve("token.yaml"),
                "clusters:\n  - bootstrap.servers: " + cluster.bootstrap() + "\n    listen: " + listen
                        + "\nadmin:\n  listen: " + admin + "\n  token: " + TOKEN + "\n");
        try (ProxyProcess proxy = ProxyProcess.withConfig(config, listen, directory.resolve("token.log"));
                Browser other = Browser.start(directory).orElseThrow()) {
            other.open("http://" + admin + "/");
            other.await("document.querySelector('#token')");
            other.type("#token", "wrong");
            other.press("Enter");
            other.await("document.querySelector('[role=alert]')?.textContent.includes('not correct')");
            other.type("#token", TOKEN);
            other.press("Enter");
            other.await("document.querySelector('.live-now')");
            other.await("document.querySelector('.account summary')?.textContent === 'admin'");
            proxy.kill9();
            other.await("document.querySelector('.stale-banner')?.textContent.includes('No update since')");
            proxy.restart();
            other.await("document.querySelector('.live-now') && !document.querySelector('.stale-banner')");
            other.click(".account summary");
            other.click(".account button");
            other.await("document.querySelector('#token')");
        }
    }

    @Test
    void a_proxy_that_hangs_with_its_connections_open_is_noticed() {
        open("");
        browser.evaluate("""
            const send = window.fetch;
            const forEver = new Promise(() => {});
            const pipe = ReadableStream.prototype.pipeThrough;
            ReadableStream.prototype.pipeThrough = function (decoder) {
                const stalls = new TransformStream({transform: (text, out) => window.hangs ? forEver : out.enqueue(text)});
                return pipe.call(pipe.call(this, decoder), stalls);
            };
            window.fetch = (path, options) => window.hangs ? forEver : send(path, options);
            location.hash = '#/empty';
            """);
        awaitText(".message", "No applications yet");
        Awaitility.await("an idle stream stays live")
                .during(Duration.ofSeconds(14))
                .until(() -> count(".live-now") == 1);

        browser.evaluate("window.hangs = true");

        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> count(".stale-banner") == 1);
        assertThat(text(".stale-banner")).contains("The proxy does not respond.");
        assertThat(count(".live-now")).isZero();
    }

    @Test
    void an_application_that_the_caller_may_no_longer_see_disappears() {
        open("");
        browser.evaluate("""
            window.setTimeout = (set => (call, ms) => set(call, ms > 3000 && ms < 7000 ? 300 : ms))(window.setTimeout);
            window.fetch = (send => (path, options) => path.includes('/events') || (window.narrowed && path.includes('/shop'))
              ? Promise.resolve(Response.json({detail: 'No such application.'}, {status: 404}))
              : send(path, options))(window.fetch);
            location.hash = '#/%s';
            """.formatted(application("shop", "")));
        awaitCount(1, ".figures");

        browser.evaluate("window.narrowed = true");

        awaitText(".message", "No such application.");
        assertThat(count(".figures") + count(".topics")).isZero();
    }

    @Test
    void the_page_works_over_TLS() throws Exception {
        String admin = "127.0.0.1:" + FreePorts.consecutive(1);
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        SelfSigned keys = SelfSigned.make(directory, "page", "CN=page", "ip:127.0.0.1");
        Path config = Files.writeString(directory.resolve("tls.yaml"), """
            clusters: [{bootstrap.servers: "%s", listen: "%s"}]
            admin:
              listen: %s
              tls: {ssl.keystore.location: "%s", ssl.keystore.password: %s}
            """.formatted(
                        SharedBrokers.of(KafkaArtifacts.V4_3).bootstrap(),
                        listen,
                        admin,
                        keys.keystore(),
                        SelfSigned.PASSWORD));
        try (ProxyProcess unused = ProxyProcess.withConfig(config, listen, directory.resolve("tls.log"));
                Browser other = Browser.start(directory).orElseThrow()) {
            other.open("https://" + admin + "/");

            other.await("document.querySelector('.live-now') && document.querySelector('h1')");
            assertThat(other.requested()).anyMatch(url -> url.startsWith("https://") && url.endsWith("/events"));
            assertThat(other.errors()).isEmpty();
        }
    }
}
