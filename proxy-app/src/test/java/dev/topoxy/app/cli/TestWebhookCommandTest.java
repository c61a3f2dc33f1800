package dev.topoxy.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.monitor.testkit.WebhookReceiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestWebhookCommandTest {

    private final Command command = Command.named("test-webhook").orElseThrow();

    @Test
    void a_url_is_all_that_it_needs() throws CommandException {
        try (WebhookReceiver receiver = new WebhookReceiver()) {
            String url = receiver.url().toString();

            assertThat(command.run(List.of("--webhook-url", url), Map.of())).isEqualTo("webhook.url: sent\n");
            assertThat(command.run(List.of(), Map.of("TOPOXY_WEBHOOK_URL", url)))
                    .isEqualTo("webhook.url: sent\n");
            assertThat(receiver.messages()).hasSize(2).allSatisfy(message -> {
                assertThat(message.path("event").asText()).isEqualTo("test");
                assertThat(message.path("text").asText()).startsWith("This is a test message");
            });
        }
    }

    @Test
    void each_route_gets_its_result_without_its_url(@TempDir Path directory) throws IOException {
        try (WebhookReceiver archived = new WebhookReceiver();
                WebhookReceiver slow = new WebhookReceiver();
                WebhookReceiver working = new WebhookReceiver()) {
            archived.respond(410, "channel_is_archived");
            slow.hang();
            Path file = Files.writeString(
                    directory.resolve("topoxy.yaml"), """
                clusters: [{bootstrap.servers: "127.0.0.1:9092"}]
                webhook:
                  url: %s
                  routes: [{applications: a, url: "%s"}, {applications: b, url: "%s", timeout.ms: 50}]
                """.formatted(working.url(), archived.url(), slow.url()));

            assertThatThrownBy(() -> command.run(List.of("--config", file.toString()), Map.of()))
                    .isInstanceOfSatisfying(CommandException.class, e -> {
                        assertThat(e.exitCode()).isEqualTo(CommandException.FAILED);
                        assertThat(e.output()).matches("""
                            webhook.routes.0..url: failed with HTTP status 410 .channel_is_archived.\\.
                            webhook.routes.1..url: failed with \\w*TimeoutException\\.
                            webhook.url: sent
                            """);
                    });
            assertThat(working.messages().get(0).path("text").asText())
                    .endsWith("<http://127.0.0.1:9190/|Open in Topoxy>");
        }
    }

    @Test
    void without_a_webhook_it_names_the_settings() {
        assertThatThrownBy(() -> command.run(List.of(), Map.of())).hasMessageContaining("set --webhook-url");
    }
}
