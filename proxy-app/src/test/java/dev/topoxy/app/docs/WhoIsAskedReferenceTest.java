package dev.topoxy.app.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.filters.description.RefreshMode;
import dev.topoxy.filters.description.plugin.PluginKind;
import dev.topoxy.filters.description.plugin.PushOutcome;
import dev.topoxy.filters.description.push.PushReason;
import dev.topoxy.filters.testkit.Descriptions;
import dev.topoxy.filters.testkit.ScriptedService;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.filters.topology.TopologyVersion;
import dev.topoxy.plugin.TopologyDescriptionTooLargeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;

/**
 * Plays the same events with each kind of description store and each value of {@code refresh}, and checks that the
 * manual's tables have the results. To update them, run {@code docs/generate}.
 */
class WhoIsAskedReferenceTest {
    private static final String PAGE = "stores.md";

    @Test
    void the_page_says_when_a_description_is_requested() throws IOException {
        String header = """
                | store or plugin | `refresh` | when an instance starts | when an instance starts after a rejected push \
                | when a canary is aborted | when the description is lost | when the description is unreadable |
                |---|---|---|---|---|---|---|
                """;
        String rows = forEachKind(kind -> rows(kind, newGroup -> requests(kind, newGroup)));

        GeneratedPart.assertTableMatches(PAGE, "When a description is requested", header + rows);
    }

    @Test
    void the_page_says_when_a_description_is_replaced() throws IOException {
        String header = """
                | store or plugin | `refresh` | when a new version with the same topics replaces the stored description |
                |---|---|---|
                """;
        String rows = forEachKind(kind -> rows(kind, newGroup -> replacements(kind, newGroup)));

        GeneratedPart.assertTableMatches(PAGE, "When a description is replaced", header + rows);
    }

    @Test
    void the_page_says_which_error_messages_clients_see() throws IOException {
        String header = """
                | store or plugin | exceptions whose message is sent to the client |
                |---|---|
                """;
        String rows = forEachKind(kind -> "| %s | %s |\n".formatted(kind.title, messages(detectedKind(kind))));

        GeneratedPart.assertTableMatches(PAGE, "Which error messages clients see", header + rows);
    }

    @Test
    void the_tables_have_every_kind_of_store_that_has_started() {
        assertThat(StoreKind.values())
                .extracting(WhoIsAskedReferenceTest::detectedKind)
                .containsExactlyElementsOf(EnumSet.complementOf(EnumSet.of(PluginKind.PENDING)));
    }

    @Test
    void the_page_explains_every_reason() {
        assertThat(PushReason.values())
                .allSatisfy(reason -> assertThat(Example.ROOT.resolve("docs").resolve(PAGE))
                        .content()
                        .contains("\n| `" + reason + "` |"));
    }

    private static String forEachKind(Function<StoreKind, String> rows) {
        return Arrays.stream(StoreKind.values()).map(rows).collect(joining());
    }

    /** Returns one row for all modes that have the same results. */
    private static String rows(StoreKind kind, Function<Supplier<GroupAtProxy>, String> play) {
        Map<String, List<String>> modesByResults = new LinkedHashMap<>();
        for (RefreshMode mode : RefreshMode.values()) {
            modesByResults
                    .computeIfAbsent(play.apply(() -> new GroupAtProxy(kind, mode)), any -> new ArrayList<>())
                    .add("`" + mode.name().toLowerCase(Locale.ROOT).replace('_', '-') + "`");
        }
        var rows = new StringBuilder();
        modesByResults.forEach((results, modes) -> rows.append(
                "| %s | %s | %s |\n".formatted(rows.isEmpty() ? kind.title : "", String.join(", ", modes), results)));
        return rows.toString();
    }

    private static String requests(StoreKind kind, Supplier<GroupAtProxy> newGroup) {
        return String.join(
                " | ",
                askedInRunningGroup(newGroup.get(), group -> group.join("v2")),
                askedAfterRejection(newGroup.get()),
                askedInRunningGroup(newGroup.get(), group -> {
                    group.join("canary");
                    return group.leave("canary");
                }),
                askedInRunningGroup(newGroup.get(), GroupAtProxy::loseDescription),
                kind == StoreKind.BUILT_IN
                        ? "does not apply"
                        : askedInRunningGroup(newGroup.get(), GroupAtProxy::damageDescription));
    }

    private static String askedInRunningGroup(GroupAtProxy group, Function<GroupAtProxy, Set<PushReason>> event) {
        group.join("v1");
        assertThat(group.serves("v1")).isTrue();
        return cell(event.apply(group));
    }

    private static String askedAfterRejection(GroupAtProxy group) {
        group.isTooLarge = true;
        assertThat(group.join("v1")).isNotEmpty();
        group.isTooLarge = false;
        return cell(group.join("v2"));
    }

    private static String cell(Set<PushReason> reasons) {
        return reasons.isEmpty()
                ? "no request"
                : reasons.stream().map(reason -> "`" + reason + "`").collect(joining(", "));
    }

    private static String replacements(StoreKind kind, Supplier<GroupAtProxy> newGroup) {
        boolean permitsReviews = detectedKind(kind) != PluginKind.KIP_1331;
        String unreviewed = replacement(newGroup.get(), false);
        String reviewed = replacement(newGroup.get(), permitsReviews);
        return unreviewed.equals(reviewed) ? unreviewed : unreviewed + "; with `allow-safe`, " + reviewed;
    }

    private static String replacement(GroupAtProxy group, boolean isReviewed) {
        group.isReviewed = isReviewed;
        group.join("v1");
        group.join("v2");
        if (group.serves("v2")) {
            return "immediately";
        }
        group.leave("v1");
        return group.serves("v2") ? "once the old version has stopped" : "never";
    }

    private static String messages(PluginKind kind) {
        assertThat(reachesClient(kind, new InvalidRequestException("Invalid."))).isTrue();
        assertThat(reachesClient(kind, new TopologyDescriptionTooLargeException("Too large.")))
                .isTrue();
        return reachesClient(kind, new IOException("Wrong password."))
                ? "**all exceptions**"
                : "only [rejections](kip-1331.md#checks-and-errors)";
    }

    private static boolean reachesClient(PluginKind kind, Exception failure) {
        var plugin = new ScriptedService();
        plugin.kind = kind;
        plugin.set = any -> CompletableFuture.failedFuture(failure);
        var topology = new TopologyVersion("orders", 0, Uuid.ONE_UUID);

        PushOutcome outcome = plugin.serve()
                .setTopology(TestClient.ALICE, topology, Descriptions.withProcessor("v1"), false)
                .join();

        return ((PushOutcome.NotStored) outcome).message().equals(failure.getMessage());
    }

    private static PluginKind detectedKind(StoreKind kind) {
        return kind.open(new PluginDatabase(), () -> 0).kind();
    }
}
