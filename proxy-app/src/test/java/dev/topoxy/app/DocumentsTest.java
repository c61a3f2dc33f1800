package dev.topoxy.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.docs.ExampleKind;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks links and configurations in the documentation. */
class DocumentsTest {

    private static final Path ROOT = Path.of("..");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^()\\s]+)\\)");
    private static final Pattern PRINTED_ADDRESS = Pattern.compile("(docs/[\\w-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
    private static final Pattern IMAGE = Pattern.compile("(?:image: |IMAGE:-)([\\w./-]+/topoxy:[\\w.]+)");
    private static final Pattern ETC = Pattern.compile("/etc/topoxy/([\\w./-]+)");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    /** A certificate with its key, for configurations that refer to key files. */
    private static SelfSigned key;

    @TempDir
    Path directory;

    @BeforeAll
    static void makeKey(@TempDir Path shared) {
        key = SelfSigned.make(shared, "documented", "CN=kafka.example.com", "dns:kafka.example.com");
    }

    static List<Path> documents() throws IOException {
        List<Path> documents = new ArrayList<>();
        try (Stream<Path> atRoot = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            Stream.concat(atRoot, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .forEach(documents::add);
        }
        for (String elsewhere : List.of("docker", "helm/topoxy")) {
            documents.add(ROOT.resolve(elsewhere).resolve("README.md"));
        }
        return documents;
    }

    @ParameterizedTest
    @MethodSource("documents")
    void links_have_existing_targets(Path document) throws IOException {
        List<String> links = LINK.matcher(Files.readString(document))
                .results()
                .map(result -> result.group(1))
                .filter(link -> !link.contains("://") && !link.startsWith("mailto:"))
                .toList();
        for (String link : links) {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? document : document.resolveSibling(parts[0]);
            assertThat(target).as(link).exists();
            if (parts.length > 1) {
                assertThat(anchors(target)).as(link).contains(parts[1]);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxy-core", "proxy-filters", "proxy-monitor", "proxy-app"})
    void addresses_in_messages_have_existing_targets(String module) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
            for (Path source : files.filter(Files::isRegularFile).toList()) {
                for (MatchResult address : PRINTED_ADDRESS
                        .matcher(Files.readString(source))
                        .results()
                        .toList()) {
                    Path target = ROOT.resolve(address.group(1));
                    assertThat(target).as(source.toString()).exists();
                    if (address.group(2) != null) {
                        assertThat(anchors(target)).as(source.toString()).contains(address.group(2));
                    }
                }
            }
        }
    }

    /**
     * Released versions keep printing these addresses in their messages, chart and alerts, whatever the code prints
     * today. {@code DiagnosisReferenceTest} checks the sections for the kinds of problems and risks.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "alerts.md",
                "architecture.md",
                "configuration.md",
                "deploying.md",
                "kerberos.md",
                "metrics.md",
                "operations.md",
                "problems.md",
                "problems.md#an-input-has-grown",
                "problems.md#move-offsets",
                "problems.md#rebuild-the-state",
                "problems.md#retire-a-topic",
                "quickstart.md",
                "risks.md",
                "risks.md#compact-a-topic",
                "risks.md#delete-a-topic",
                "security.md",
                "sidecars.md",
                "stores.md",
                "stores.md#late-compaction",
                "teams.md"
            })
    void addresses_of_released_versions_have_existing_targets(String address) throws IOException {
        String[] parts = address.split("#", 2);
        Path target = ROOT.resolve("docs").resolve(parts[0]);

        assertThat(target).exists();
        if (parts.length > 1) {
            assertThat(anchors(target)).contains(parts[1]);
        }
    }

    /** Returns the anchors that GitHub generates for headings. */
    private static List<String> anchors(Path document) throws IOException {
        return HEADING.matcher(Files.readString(document))
                .results()
                .map(result -> result.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    static Stream<String> configurations() {
        return ExampleKind.CONFIGURATION.texts().stream().map(DocumentsTest::complete);
    }

    /** Turns an excerpt into a whole file. Its indentation shows the section that it belongs to. */
    private static String complete(String yaml) {
        if (yaml.contains("clusters:")) {
            return yaml;
        }
        String cluster = "clusters:\n  - bootstrap.servers: broker1:9092\n";
        return cluster + (yaml.startsWith("      ") ? "    upstream:\n" : "") + yaml;
    }

    @ParameterizedTest
    @MethodSource("configurations")
    void documented_configurations_are_valid(String yaml) throws IOException {
        Map<String, String> environment = new HashMap<>();
        VARIABLE.matcher(yaml)
                .results()
                .forEach(result -> environment.put(
                        result.group(1),
                        result.group(1).endsWith("SERVERS") ? "broker1:9092" : "some-secret-for-" + result.group(1)));
        Files.createDirectory(directory.resolve("plugins"));
        for (MatchResult named : ETC.matcher(yaml).results().toList()) {
            Path mounted = directory.resolve(named.group(1));
            Files.createDirectories(mounted.resolve("..").normalize());
            Files.copy(
                    named.group(1).endsWith(".p12") ? key.keystore() : key.pem(),
                    mounted,
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Path file = Files.writeString(
                directory.resolve("topoxy.yaml"),
                yaml.replace("/etc/topoxy/", directory + "/")
                        .replace("/var/lib/topoxy/", directory + "/")
                        .replaceAll("com\\.example\\.\\w+Plugin", Matcher.quoteReplacement(SomePlugin.class.getName()))
                        .replaceAll("software\\.amazon\\.\\S+", OAuthBearerLoginCallbackHandler.class.getName()));
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        Topoxy topoxy = new Topoxy(out, out, environment, directory, config -> {
            throw new AssertionError("The configuration must only be checked");
        });
        assertThat(topoxy.run("check", "--config", file.toString()))
                .as(output.toString())
                .isZero();
        assertThat(output.toString())
                .as("Warnings about unsafe logins")
                .doesNotContain("whoever reaches", "can act as any user", "give the store its own user");
    }

    /** The tests of the chart check that {@code default.yaml} is what the chart installs. */
    @ParameterizedTest
    @ValueSource(strings = {"docs/installing.md", "docker/compose.yaml", "helm/src/test/resources/default.yaml"})
    void manifests_use_the_tag_of_a_release_and_no_public_repository(String manifest) throws IOException {
        List<String> published = new ArrayList<>();
        for (String repository : List.of("localhost/topoxy", "registry.example.com/topoxy")) {
            ProcessBuilder script =
                    new ProcessBuilder(ROOT.resolve(".ci/publish-image").toString(), "--dry-run");
            script.environment().put("IMAGE_REPOSITORY", repository);
            published.addAll(
                    script.start().inputReader(StandardCharsets.UTF_8).lines().toList());
        }

        assertThat(IMAGE.matcher(Files.readString(ROOT.resolve(manifest))).results())
                .map(result -> result.group(1))
                .isNotEmpty()
                .isSubsetOf(published);
    }

    /** Replaces the plugins that readers would write. */
    public static final class SomePlugin extends TopologyDescriptionStore {
        @Override
        protected CompletableFuture<Void> store(
                AuthorizableRequestContext context,
                String groupId,
                Uuid topologyDescriptionId,
                StreamsGroupTopologyDescription description) {
            throw new AssertionError("The configuration must only be checked");
        }

        @Override
        protected CompletableFuture<@Nullable StreamsGroupTopologyDescription> load(
                String groupId, Uuid topologyDescriptionId) {
            throw new AssertionError("The configuration must only be checked");
        }

        @Override
        protected CompletableFuture<Void> remove(String groupId) {
            throw new AssertionError("The configuration must only be checked");
        }
    }
}
