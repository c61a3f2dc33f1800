package dev.topoxy.monitor.report.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.support.HttpEndpoint;
import dev.topoxy.filters.testkit.VirtualTime;
import dev.topoxy.monitor.StubbedModel;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.State;
import dev.topoxy.monitor.observe.telemetry.ApplicationMetrics.StreamProcess;
import dev.topoxy.monitor.report.alert.AlertSettings.Route;
import dev.topoxy.monitor.testkit.Clocks;
import dev.topoxy.monitor.testkit.ReportedMetrics;
import dev.topoxy.monitor.testkit.WebhookReceiver;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sends the problem of the application {@code shop}, an instance of which has failed. */
class WebhooksTest {

    private final VirtualTime time = new VirtualTime(ReportedMetrics.NOW.minus(Duration.ofMinutes(10)));
    private final WebhookReceiver first = new WebhookReceiver();
    private final WebhookReceiver second = new WebhookReceiver();
    private final StubbedModel.Running model = failedShop();
    private final Webhooks webhooks =
            new Webhooks("main", () -> Optional.of(model.applications()), HeapShare.unlimited(), time.newRunner());

    @AfterEach
    void stop() {
        webhooks.close();
        first.close();
        second.close();
    }

    @Test
    void only_the_first_route_that_matches_gets_a_message() {
        configure(route("orders-*", second), route("sh*", first), route("*", second));
        fail();

        awaitEvents(first, "started");
        assertThat(first.messages().get(0).at("/problems/0/kind").asText()).isEqualTo("instance_failed");
        webhooks.close();
        assertThat(second.requests()).isZero();
        assertThat(webhooks.count(DeliveryResult.SENT)).isOne();
    }

    @Test
    void a_reload_repeats_nothing_and_tells_a_new_receiver_what_is_ongoing() {
        configure(route("*", first));
        fail();
        awaitEvents(first, "started");

        configure(route("orders-*", second), route("*", first));
        time.advance(Duration.ofMinutes(1));
        configure(route("shop", second), route("*", first));
        time.advance(Duration.ofMinutes(1));

        awaitEvents(second, "ongoing");
        webhooks.close();
        assertThat(first.requests()).isOne();
    }

    private static StubbedModel.Running failedShop() {
        ReportedMetrics metrics = new ReportedMetrics("shop");
        metrics.processes.add(new StreamProcess(
                "failed", ReportedMetrics.NOW, State.FAILED, OptionalLong.of(0), OptionalLong.of(2), Optional.empty()));
        var registry = new GroupRegistry(HeapShare.unlimited(), System::nanoTime, InstantSource.system());
        return new StubbedModel(registry, Clocks.wall(() -> ReportedMetrics.NOW))
                .metrics(metrics)
                .start();
    }

    private void fail() {
        time.advanceTo(ReportedMetrics.NOW);
        model.diagnose();
        time.advance(Duration.ofMinutes(1));
    }

    private void configure(Route... routes) {
        webhooks.configure(new AlertSettings(Optional.empty(), List.of(routes)));
    }

    private static Route route(String pattern, WebhookReceiver receiver) {
        return new Route(
                List.of(pattern),
                new HttpEndpoint(
                        receiver.url(), pattern, Map.of(), Optional.empty(), Optional.empty(), Duration.ofMinutes(1)));
    }

    private static void awaitEvents(WebhookReceiver receiver, String... events) {
        await().untilAsserted(() -> assertThat(receiver.messages())
                .map(message -> message.path("event").asText())
                .containsExactly(events));
    }
}
