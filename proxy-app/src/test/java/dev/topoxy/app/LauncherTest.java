package dev.topoxy.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code bin/topoxy} with a fake {@code java} that only prints its arguments. */
class LauncherTest {

    private static final Path OPTIONS = Path.of("src", "main", "dist", "lib", "options");
    private Path home = Path.of("");

    @TempDir
    Path directory;

    @BeforeEach
    void install() throws IOException {
        home = Files.createDirectories(directory.resolve("a home/topoxy")).toRealPath();
        Files.createDirectories(home.resolve("bin"));
        executable(home.resolve("bin/topoxy"), Files.readString(Path.of("src", "main", "dist", "bin", "topoxy")));
        Path options = Files.createDirectories(home.resolve("lib/options"));
        for (String file : List.of("default", "sidecar")) {
            Files.copy(OPTIONS.resolve(file), options.resolve(file));
        }
    }

    @Test
    void arguments_are_passed_unchanged() throws Exception {
        Result result =
                run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", java("17.0.15")), "--config", "a b.yaml", "*");
        assertThat(result.text().lines())
                .contains("-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError", "-Dtopoxy.home=" + home)
                .endsWith("dev.topoxy.app.Topoxy", "--config", "a b.yaml", "*");
        assertThat(result.exitCode()).isZero();
    }

    @Test
    void the_installation_is_found_through_symbolic_links() throws Exception {
        Path first = Files.createSymbolicLink(home.resolve("link"), Path.of("bin", "topoxy"));
        Path second = Files.createSymbolicLink(directory.resolve("topoxy-link"), first);
        Result result = run(second, Map.of("JAVA_HOME", java("25")));
        assertThat(result.text().lines()).contains("-Dtopoxy.home=" + home, home + "/lib/*");
    }

    @Test
    void an_exported_cdpath_does_not_hide_the_installation() throws Exception {
        Files.createDirectories(directory.resolve("bin"));
        Map<String, String> environment = Map.of("JAVA_HOME", java("17"), "CDPATH", directory.toString());
        Result result = run(Path.of("/bin/sh"), environment, "-c", "cd \"$0\" && bin/topoxy", home.toString());
        assertThat(result.text().lines()).contains("-Dtopoxy.home=" + home);
    }

    @Test
    void a_heap_size_keeps_the_other_options_of_the_profile() throws Exception {
        Result result =
                run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", java("17"), "TOPOXY_JVM_OPTS", "-Xmx1g -Dx=y"));
        assertThat(result.text().lines())
                .containsSubsequence("-XX:+UseSerialGC", "-Xms16m", "-XX:FreqInlineSize=50", "-Xmx1g", "-Dx=y");
    }

    /** Uses the real Java, which prints its settings and exits before it looks for the main class. */
    @ParameterizedTest
    @CsvSource({
        "-Xmx2g, -XX:InitialHeapSize=16777216 -XX:MaxHeapSize=2147483648 -XX:+UseSerialGC",
        "-Xmx12m, -XX:MaxHeapSize=12582912",
        "-Xmx64m, -XX:MaxHeapSize=67108864 -XX:MaxDirectMemorySize=268435456",
        "-XX:MaxDirectMemorySize=32m -Xmx64m, -XX:MaxDirectMemorySize=33554432",
        "-XX:MinHeapSize=32m, -XX:MinHeapSize=33554432",
        "-XX:MaxHeapFreeRatio=45, -XX:MaxHeapFreeRatio=45",
        "-XX:+UseParallelGC -Xms32m, -XX:InitialHeapSize=33554432 -XX:+UseParallelGC",
        "-XX:MaxRAM=4g -XX:MaxRAMPercentage=50, -XX:MaxHeapSize=2147483648"
    })
    void java_accepts_the_options_of_the_user_after_the_defaults(String options, String effects) throws Exception {
        Map<String, String> environment = Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "TOPOXY_JVM_OPTS",
                options + " -XX:+PrintCommandLineFlags -version");
        Result result = run(home.resolve("bin/topoxy"), environment);
        assertThat(result.exitCode()).as(result.text()).isZero();
        assertThat(result.text()).contains(effects.split(" ", -1));
    }

    /**
     * The image has the launcher's options. {@code MaxRAM} simulates the limit of a container. Java rounds the heap up to
     * 512 pages of memory, so these sizes are the same with pages of 4, 16 and 64 KiB.
     */
    @ParameterizedTest
    @CsvSource({"274m, 96", "640m, 224", "1280m, 448", "16g, 1024"})
    void the_heap_follows_the_memory_limit(String limit, long mebibytes) throws Exception {
        List<String> options = new ArrayList<>(List.of("-XX:MaxRAM=" + limit, "-XX:+PrintFlagsFinal"));
        imageOptionsForThisMachine().filter(option -> option.startsWith("-X")).forEach(options::add);
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        options.add("-version");
        assertThat(run(java, Map.of(), options.toArray(String[]::new)).text())
                .containsPattern(" MaxHeapSize += " + (mebibytes << 20) + " ");
    }

    @Test
    void the_profile_of_a_sidecar_uses_less_memory() throws Exception {
        Path program = home.resolve("bin/topoxy");
        Map<String, String> java = Map.of("JAVA_HOME", java("17"));
        String small = "-XX:NewSize=2m";
        assertThat(run(program, java, "run", "--config", "a b").text()).doesNotContain(small);
        assertThat(run(program, java, "--profile", "gateway").text())
                .isEqualTo(run(program, java).text());
        for (String[] arguments : List.of(
                new String[] {"run", "--profile", "sidecar", "--config", "a b"},
                new String[] {"run", "--config", "a b", "--profile=sidecar"})) {
            assertThat(run(program, java, arguments).text().lines())
                    .contains(
                            "-XX:FreqInlineSize=50", small, "-XX:ActiveProcessorCount=2", "-XX:ArchiveRelocationMode=0")
                    .endsWith("dev.topoxy.app.Topoxy", "run", "--config", "a b");
        }
    }

    @ParameterizedTest
    @CsvSource({"17, 0", "17.0.2, 0", "17.0.8.1, 0", "17.0.15, 2", "20.0.2, 0", "21.0.1, 0", "21.0.10, 2", "25, 2"})
    void only_a_java_that_can_trim_native_memory_gets_the_options_for_it(String version, int count) throws Exception {
        Result result = run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", java(version)), "--profile=sidecar");
        assertThat(result.text().lines())
                .contains("-XX:NewSize=2m")
                .filteredOn(option -> option.matches("(?i)-X.*trimnative.*"))
                .hasSize(count);
    }

    @Test
    void the_chart_gives_a_sidecar_the_options_of_its_profile() throws IOException {
        assertThat(options(OPTIONS.resolve("sidecar"))).isNotEmpty();
        assertThat(Path.of("..", "helm", "topoxy", "templates", "_container.tpl"))
                .content()
                .contains("- \"@lib/options/sidecar\"");
    }

    @ParameterizedTest
    @CsvSource({"--profile=fast, fast", "--profile, ''"})
    void an_unknown_profile_is_rejected(String argument, String value) throws Exception {
        Result result = run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", java("17")), argument);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.text()).startsWith("topoxy: --profile is '" + value + "', but must be gateway or sidecar.");
    }

    @ParameterizedTest
    @CsvSource({"17.0.15, 17.0.16, -XX:SharedArchiveFile=", "25.0.3, 25.0.4, -XX:AOTCache="})
    void a_cds_archive_is_only_used_with_the_same_java_version_and_jars(String version, String update, String option)
            throws Exception {
        Path program = home.resolve("bin/topoxy");
        Path jar = home.resolve("lib/proxy-app.jar");
        Files.createDirectories(jar.getParent());
        Files.writeString(jar, "a");
        String java = java(version);
        Result training = run(program, Map.of("JAVA_HOME", java, "TOPOXY_SHARE_CLASSES", "yes"), "ignored");
        String archive = training.text()
                .lines()
                .filter(line -> line.startsWith(option))
                .findFirst()
                .orElseThrow()
                .substring(option.length());
        assertThat(training.text().lines())
                .contains("dev.topoxy.app.startup.CdsTrainingRun")
                .doesNotContain("ignored");
        assertThat(training.exitCode()).isZero();
        Files.writeString(Path.of(archive), "x");

        assertThat(run(program, Map.of("JAVA_HOME", java), "--check").text().lines())
                .contains(option + archive)
                .endsWith("dev.topoxy.app.Topoxy", "--check");
        assertThat(run(program, Map.of("JAVA_HOME", java(update))).text()).doesNotContain(option);
        Files.writeString(jar, "b");
        assertThat(run(program, Map.of("JAVA_HOME", java)).text()).doesNotContain(option);
    }

    @Test
    void jvm_options_that_conflict_with_a_cds_archive_take_precedence() throws Exception {
        Path program = home.resolve("bin/topoxy");
        Files.createDirectories(home.resolve("lib"));
        Files.writeString(home.resolve("lib/proxy-app.jar"), "a");
        String java = java("25.0.3");
        Result training = run(program, Map.of("JAVA_HOME", java, "TOPOXY_SHARE_CLASSES", "yes"));
        String cache = training.text()
                .lines()
                .filter(line -> line.startsWith("-XX:AOTCache="))
                .findFirst()
                .orElseThrow();
        Files.writeString(Path.of(cache.substring(cache.indexOf('=') + 1)), "x");
        assertThat(run(program, Map.of("JAVA_HOME", java, "TOPOXY_JVM_OPTS", "-Xmx1g"))
                        .text()
                        .lines())
                .contains(cache);
        assertThat(run(program, Map.of("JAVA_HOME", java, "TOPOXY_JVM_OPTS", "-Xshare:off"))
                        .text()
                        .lines())
                .contains("-Xshare:off")
                .doesNotContain(cache);
    }

    @Test
    void options_prevent_the_warnings_of_newer_java_versions_about_netty() throws Exception {
        Path program = home.resolve("bin/topoxy");
        String libraries = "--enable-native-access=ALL-UNNAMED";
        String memory = "--sun-misc-unsafe-memory-access=allow";
        assertThat(run(program, Map.of("JAVA_HOME", java("25.0.3"))).text().lines())
                .contains(libraries, memory);
        assertThat(run(program, Map.of("JAVA_HOME", java("26"))).text().lines())
                .contains(libraries)
                .doesNotContain(memory);
        assertThat(run(program, Map.of("JAVA_HOME", java("17.0.15"))).text()).doesNotContain(libraries, memory);
    }

    @Test
    void the_container_image_uses_the_same_jvm_options_as_the_launcher() throws Exception {
        Result result = run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", java("25.0.3")));
        assertThat(result.text().lines().takeWhile(option -> !option.startsWith("-Dtopoxy.home=")))
                .containsExactlyElementsOf(imageOptionsForThisMachine().toList());
    }

    @Test
    void a_java_version_that_is_too_old_is_rejected() throws Exception {
        for (String version : new String[] {"11.0.2", "1.8.0_402"}) {
            Result result = run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", java(version)));
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.text())
                    .contains("has version " + version + ". Set JAVA_HOME to Java 17 or newer.")
                    .hasLineCount(1);
        }
    }

    @Test
    void a_missing_java_installation_is_reported() throws Exception {
        Result wrong = run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", "/nowhere"));
        assertThat(wrong.exitCode()).isEqualTo(1);
        assertThat(wrong.text()).startsWith("topoxy: JAVA_HOME is '/nowhere', but there is no bin/java");

        Path tools = Files.createDirectories(directory.resolve("tools"));
        for (String tool : new String[] {"dirname", "readlink", "sed", "head"}) {
            executable(
                    tools.resolve(tool),
                    "#!/bin/sh\nexec '" + SearchPath.find(tool).orElseThrow() + "' \"$@\"\n");
        }
        Result none = run(home.resolve("bin/topoxy"), Map.of("JAVA_HOME", "", "PATH", tools.toString()));
        assertThat(none.exitCode()).isEqualTo(1);
        assertThat(none.text()).startsWith("topoxy: Java not found. Install Java 17 or newer, or set JAVA_HOME.");
    }

    /** Only Linux knows the option for huge pages. */
    private static Stream<String> imageOptionsForThisMachine() throws IOException {
        return Stream.concat(options(OPTIONS.resolve("default")), options(Path.of("..", "docker", "options", "jvm")))
                .filter(option -> offersHugePagesOnRequest() || !option.equals("-XX:+UseTransparentHugePages"));
    }

    private static Stream<String> options(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith("-"))
                .flatMap(line -> Stream.of(line.split(" ", -1)));
    }

    private static boolean offersHugePagesOnRequest() {
        try {
            return Files.readString(Path.of("/sys/kernel/mm/transparent_hugepage/enabled"))
                    .contains("[madvise]");
        } catch (IOException e) {
            return false;
        }
    }

    private String java(String version) throws IOException {
        Path java = Files.createDirectories(directory.resolve("java " + version));
        Files.createDirectories(java.resolve("bin"));
        Files.writeString(java.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
        executable(java.resolve("bin/java"), "#!/bin/sh\nfor argument; do echo \"$argument\"; done\n");
        return java.toString();
    }

    private static void executable(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private record Result(int exitCode, String text) {}

    private static Result run(Path program, Map<String, String> environment, String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(program.toString()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().remove("TOPOXY_JVM_OPTS");
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), text);
    }
}
