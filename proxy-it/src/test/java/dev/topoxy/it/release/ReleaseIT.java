package dev.topoxy.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.app.testkit.Jdks;
import dev.topoxy.app.testkit.SelfSigned;
import dev.topoxy.testkit.broker.BrokerSasl;
import dev.topoxy.testkit.broker.ClusterSpec;
import dev.topoxy.testkit.broker.KafkaArtifacts;
import dev.topoxy.testkit.broker.KafkaCluster;
import dev.topoxy.testkit.broker.KafkaTools;
import dev.topoxy.testkit.client.NativeTopology;
import dev.topoxy.testkit.process.Buildah;
import dev.topoxy.testkit.process.ChildJvm;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.streams.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescriptionStatus;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the main job through what users install: the image and the archive. Clients and the broker use TLS. The password
 * in the environment and the name of the configuration file are not ASCII.
 */
@EnabledOnOs(OS.LINUX)
class ReleaseIT {

    private static final String USER = "topoxy";
    private static final String PASSWORD = "pässwörd-密码";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static KafkaCluster cluster;
    private static SelfSigned key;

    private final String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);

    /** Contains the files of the proxy. */
    @TempDir
    Path directory;

    @BeforeAll
    static void startBroker(@TempDir Path keys) throws Exception {
        key = SelfSigned.make(keys, "localhost", "CN=localhost", "ip:127.0.0.1");
        cluster = KafkaCluster.start(ClusterSpec.of(KafkaArtifacts.V4_3)
                .withSasl(new BrokerSasl(Map.of(), Map.of(), Set.of(USER)))
                .withProperty(
                        "listener.security.protocol.map", "CLIENT:SASL_SSL,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .withProperty("ssl.keystore.location", key.keystore().toString())
                .withProperty("ssl.keystore.password", SelfSigned.PASSWORD));
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        try (Admin admin = cluster.admin()) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(USER, scram, PASSWORD)))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stopBroker() {
        cluster.close();
    }

    @Test
    void the_image_runs_the_main_job(@TempDir Path storage) throws IOException {
        Buildah buildah = new Buildah(storage);
        buildah.createContainer();

        String command = buildah.command("--volume \"$PWD:$PWD:ro\" --env PASSWORD=\"$PASSWORD\"");
        assertRunsMainJob("image", 25, "exec " + command, buildah.environment());
    }

    @Test
    void the_unpacked_archive_has_all_that_its_image_is_built_from() throws IOException {
        String log = buildImageWith("""
                ls docker/Dockerfile $(sed -n 's/.*type=bind,source=\\([^,]*\\),.*/\\1/p' docker/Dockerfile)
                tar -tzf proxy-app/target/topoxy-*.tar.gz
                echo "$@"
                """);

        assertThat(log)
                .contains("./lib/proxy-app-", "./NOTICE", "./licenses/netty/NOTICE.txt", "DISTRIBUTION=target")
                .contains(" --pull ")
                .containsPattern("VERSION=\\d+\\.\\d+")
                .doesNotContain("./config/", "local base images");
    }

    @Test
    void the_image_is_built_from_local_base_images_if_they_cannot_be_pulled() throws IOException {
        String log = buildImageWith("""
                case "$*" in *--pull*) exit 1 ;; esac
                echo "The builder has succeeded."
                """);

        assertThat(log).containsSubsequence("The builder has succeeded.", "local base images");
    }

    /** Runs the archive's {@code docker/build} with this shell script in place of Docker, and returns the output. */
    private String buildImageWith(String builder) throws IOException {
        String script = """
                cd '%s'
                tar -xzf "$TARGET"/topoxy-*.tar.gz
                cat > builder << 'END'
                #!/bin/sh -e
                %s
                END
                chmod +x builder
                BUILDER=$PWD/builder topoxy-*/docker/build localhost/topoxy
                """.formatted(directory, builder);
        Map<String, String> environment = Map.of("TARGET", Workspace.archives().toString());

        try (ChildJvm build =
                ChildJvm.startScript("build", List.of("sh", "-ec", script), environment, directory.resolve("log"))) {
            assertThat(build.exitCode(TIMEOUT.toSeconds())).as(build::logTail).isZero();
            return Files.readString(build.log());
        }
    }

    @ParameterizedTest
    @CsvSource({"17, LANG=C", "25, LANG=xx_XX.UTF-8"})
    void the_archive_runs_the_main_job_without_root_or_an_installed_locale(int java, String locale) throws IOException {
        String script = """
                [ $(id -u) != 0 ] || user='setpriv --reuid 65534 --regid 65534 --clear-groups'
                cat "$TARGET"/topoxy-*.tar.gz | $user tar -xz
                exec $user env -i PATH=/usr/bin:/bin JAVA_HOME="$JAVA_HOME" PASSWORD="$PASSWORD" %s topoxy-*/bin/topoxy
                """.formatted(locale);
        Map<String, String> environment = Map.of(
                "TARGET", Workspace.archives().toString(),
                "JAVA_HOME", Jdks.assumeInstalled(java).toString());

        assertRunsMainJob("archive" + java, java, script.strip(), environment);
    }

    private void assertRunsMainJob(String application, int java, String script, Map<String, String> environment)
            throws IOException {
        String expected = NativeTopology.text().replace(NativeTopology.APPLICATION, application);
        try (ChildJvm launcher = start(script, environment)) {
            await().atMost(TIMEOUT)
                    .until(() -> !launcher.isAlive()
                            || Files.readString(launcher.log()).contains("Ready."));
            assertThat(Files.readString(launcher.log())).contains("Ready.", "on Java " + java);
            ProcessHandle proxy = javaProcess(launcher);
            assertThat(Files.getAttribute(Path.of("/proc/" + proxy.pid()), "unix:uid"))
                    .as("user id")
                    .isNotEqualTo(0);

            assertThat(describe(application)).isEqualTo(expected);

            proxy.destroy();
            assertThat(launcher.exitCode(TIMEOUT.toSeconds())).isZero();
            assertThat(Files.readString(launcher.log())).doesNotContain(" ERROR ");
        }
    }

    /** Runs a script whose last command starts Topoxy. A file keeps its text independent of the locale of this JVM. */
    private ChildJvm start(String script, Map<String, String> environment) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.copy(key.pem(), directory.resolve("key.pem"));
        Files.writeString(directory.resolve("config.yaml"), """
                admin.listen: 127.0.0.1:%d
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    tls:
                      ssl.keystore.location: %4$s/key.pem
                    upstream:
                      tls:
                        ssl.truststore.location: %4$s/key.pem
                      sasl:
                        sasl.mechanism: SCRAM-SHA-512
                        sasl.username: %5$s
                        sasl.password: ${PASSWORD}
                """.formatted(
                        FreePorts.one(), cluster.bootstrap(), listen, directory, USER));
        Path file = Files.writeString(directory.resolve("start"), """
                cd '%s'
                mv config.yaml größe.yaml
                chmod a+r größe.yaml key.pem
                PASSWORD=%s
                %s --config "$PWD/größe.yaml"
                """.formatted(directory, PASSWORD, script));
        return ChildJvm.startScript(
                "proxy", List.of("sh", "-e", file.toString()), environment, directory.resolve("proxy.log"));
    }

    /** Returns the JVM, which is the launcher itself or the only process that it runs in the container. */
    private static ProcessHandle javaProcess(ChildJvm launcher) {
        ProcessHandle root = ProcessHandle.of(launcher.pid()).orElseThrow();
        return Stream.concat(Stream.of(root), root.descendants())
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
    }

    /** Runs an application through the proxy, and returns its topology as Kafka's tool prints it. */
    private String describe(String application) throws IOException {
        Map<String, String> client = Map.of(
                "bootstrap.servers",
                listen,
                "security.protocol",
                "SSL",
                "ssl.truststore.location",
                key.truststore().toString(),
                "ssl.truststore.password",
                SelfSigned.PASSWORD);
        Path properties = Files.write(
                directory.resolve("client.properties"),
                client.entrySet().stream().map(Object::toString).toList());
        StreamsApp.Setup setup = StreamsApp.Setup.of(listen, application).withSettings(client);
        cluster.createTopics(2, setup.topics().all().toArray(String[]::new));
        try (StreamsApp app = StreamsApp.start(setup)) {
            NativeTopology.awaitStatus(client, application, StreamsGroupTopologyDescriptionStatus.AVAILABLE);
            return new KafkaTools(KafkaArtifacts.V4_4)
                    .run(
                            KafkaTools.STREAMS_GROUPS,
                            "--bootstrap-server=" + listen,
                            "--command-config=" + properties,
                            "--describe",
                            "--topology",
                            "--group=" + application)
                    .outOrThrow();
        }
    }
}
