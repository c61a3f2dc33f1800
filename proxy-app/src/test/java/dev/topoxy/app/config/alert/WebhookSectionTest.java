package dev.topoxy.app.config.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.config.CommandLineSetting;
import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.startup.ConfigSummary;
import dev.topoxy.monitor.report.alert.AlertSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebhookSectionTest {

    private static final String CLUSTER = "clusters: [{bootstrap.servers: 'b:9092', advertised: 'gateway:19092'}]\n";
    private static final Map<String, String> VARIABLE = Map.of("TOPOXY_WEBHOOK_URL", "https://chat.example/variable");

    @Test
    void the_variable_is_the_default_of_the_option_and_the_setting() throws InvalidConfigException {
        ConfigLoader loader = new ConfigLoader(Path.of(""), VARIABLE);
        ProxyConfig options = loader.fromOptions(Map.of(
                CommandLineSetting.BOOTSTRAP_SERVERS,
                "b:9092",
                CommandLineSetting.WEBHOOK_URL,
                "https://chat.example/option"));

        assertThat(paths(options)).containsExactly("/option");
        assertThat(paths(loader.fromText("file", CLUSTER))).containsExactly("/variable");
        assertThat(paths(loader.fromText("file", CLUSTER + "webhook.url: https://chat.example/file")))
                .containsExactly("/file");
        assertThat(paths(load(""))).isEmpty();
    }

    @Test
    void routes_come_before_the_default_and_no_output_shows_their_urls() throws InvalidConfigException {
        ProxyConfig config = load("""
            webhook:
              url: https://chat.example/s3cr3t
              routes: [{applications: "orders-*, bills", url: "https://s3cr3t.example/shop"}]
            """);

        assertThat(config.alerts().routes())
                .extracting(AlertSettings.Route::applications)
                .containsExactly(List.of("orders-*", "bills"), List.of("*"));
        assertThat(config + " " + ConfigSummary.of(config))
                .contains("webhook.routes[0].url")
                .doesNotContain("s3cr3t");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        webhook: https://chat.example/s3cr3t                          | specify a map of url
        webhook.url: chat.example/s3cr3t                              | use a value like https://chat.example.com/hooks/KEY
        webhook.url: https://chat.example/s3cr3t key                  | is not a URL
        webhook.url: https://me:s3cr3t@chat.example/                  | set username and password instead
        webhook.routes: [{url: "https://chat.example/s3cr3t"}]        | applications is missing
        webhook.routes: {orders: "https://chat.example/s3cr3t"}       | specify a list
        admin.url: https://topoxy.example/#/main                      | remove that part
        """)
    void errors_name_the_fix_but_not_the_url(String yaml, String fix) {
        assertThatThrownBy(() -> load(yaml))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        e -> assertThat(e.errors())
                                .singleElement()
                                .asString()
                                .contains(fix)
                                .doesNotContain("s3cr3t"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        admin.open: health                                               | http://127.0.0.1:9190/
        admin.listen: "[::1]:9000"                                       | http://[::1]:9000/
        admin: {listen: "0.0.0.0:9190", insecure: true}                  | http://gateway:9190/
        admin: {listen: none, url: "https://tools.example/topoxy"}       | https://tools.example/topoxy/
        """)
    void links_lead_to_where_the_page_is_probably_opened(String yaml, String page) throws InvalidConfigException {
        assertThat(load(yaml).alerts().page().orElseThrow().overview()).isEqualTo(page);
    }

    @Test
    void sidecars_that_share_a_store_are_told_to_leave_it_to_a_viewer() throws InvalidConfigException {
        ProxyConfig config = new ConfigLoader(Path.of(""), VARIABLE)
                .fromOptions(Map.of(
                        CommandLineSetting.BOOTSTRAP_SERVERS,
                        "b:9092",
                        CommandLineSetting.MODE,
                        "sidecar",
                        CommandLineSetting.TOPOLOGY_PLUGIN,
                        "kafka"));

        assertThat(config.warnings()).anyMatch(warning -> warning.contains("set the webhook only in a viewer"));
    }

    private static ProxyConfig load(String yaml) throws InvalidConfigException {
        return new ConfigLoader(Path.of(""), Map.of()).fromText("file", CLUSTER + yaml);
    }

    private static List<String> paths(ProxyConfig config) {
        return config.alerts().routes().stream()
                .map(route -> route.endpoint().url().getPath())
                .toList();
    }
}
