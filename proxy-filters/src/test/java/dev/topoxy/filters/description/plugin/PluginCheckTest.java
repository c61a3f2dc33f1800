package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.testkit.PluginJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class PluginCheckTest {

    private static final String LIBRARY = "org.library.Client";

    @TempDir
    private Path temporary;

    private Path plugins() {
        return temporary.resolve("plugins");
    }

    private PluginJar plugin(String members) throws IOException {
        return PluginJar.in(temporary).withStore("com.acme.Shelf", members);
    }

    private Path library(String members, Path jar, Path... dependencies) throws IOException {
        PluginJar library =
                PluginJar.in(temporary).with(LIBRARY, "package org.library; public class Client {" + members + "}");
        List.of(dependencies).forEach(library::withDependency);
        return library.writeTo(jar);
    }

    private List<String> check(Map<String, String> config) throws PluginLoadException {
        TopologyDescriptionSettings settings =
                PluginLoaderTest.settings("com.acme.Shelf", Optional.of(plugins()), config);
        PluginCheck.checkClassAndSettings(settings);
        return PluginCheck.checkLinks(settings);
    }

    @Test
    void a_complete_plugin_passes_and_is_neither_created_nor_initialized() throws Exception {
        Path annotations = PluginJar.in(temporary)
                .with("org.notes.Status", "package org.notes; public class Status { public @interface Internal {} }")
                .writeTo(temporary.resolve("compile-only.jar"));
        plugin("""
            static final int BACKEND = Integer.parseInt("connects");
            enum Kind { ONE }
            record Row(long id, double size) {}
            @org.notes.Status.Internal
            Object usesEveryKindOfConstant(int[] all, List<String> names, java.lang.invoke.MethodHandle handle)
                    throws Throwable {
                names.forEach(name -> org.slf4j.LoggerFactory.getLogger(name + 1.5f).info(Uuid.ZERO_UUID.toString()));
                return List.of(all.clone(), new Row(1L << 40, 0.1), Kind.values(), (int) handle.invokeExact("a"));
            }
            """).withDependency(annotations).writeTo(plugins().resolve("shelf.jar"));

        assertThat(check(Map.of())).singleElement().asString().contains("only checked when it starts");
        assertThatThrownBy(() -> check(Map.of("expiry.ms", "soon"))).hasMessageContainingAll("expiry.ms", "soon");
    }

    @Test
    void a_plugin_can_check_its_settings() throws Exception {
        plugin("""
            public Shelf() { throw new IllegalStateException("connects"); }
            public static void check(Map<String, ?> configs) {
                if (!configs.containsKey("url")) throw new org.apache.kafka.common.config.ConfigException("url is missing");
            }
            """).writeTo(plugins().resolve("shelf.jar"));

        assertThat(check(Map.of("url", "x"))).isEmpty();
        assertThatThrownBy(() -> check(Map.of())).hasMessage("plugin.config of com.acme.Shelf: url is missing");
    }

    @Test
    void a_library_of_the_proxy_is_missing_also_if_only_a_helper_uses_it() throws Exception {
        plugin("Runnable later = () -> com.acme.json.Json.mapper();")
                .with("com.acme.json.Json", """
                    package com.acme.json;
                    public class Json {
                        public static Object mapper() { return new com.fasterxml.jackson.databind.ObjectMapper(); }
                    }
                    """)
                .writeTo(plugins().resolve("shelf.jar"));

        assertThatThrownBy(() -> check(Map.of()))
                .hasMessageContainingAll(
                        "com.acme.json.Json uses the missing class com.fasterxml.jackson.databind.ObjectMapper",
                        "sub-directory of plugins.directory");
    }

    @Test
    void a_missing_class_of_java_is_not_blamed_on_the_libraries(@TempDir Path elsewhere) throws Exception {
        Path module = PluginJar.in(elsewhere)
                .with("java.absent.Bean", "package java.absent; public class Bean {}")
                .writeTo(elsewhere.resolve("module.jar"));
        plugin("Runnable later = () -> new java.absent.Bean();")
                .withDependency(module)
                .writeTo(plugins().resolve("shelf.jar"));

        assertThatThrownBy(() -> check(Map.of()))
                .hasMessageContainingAll("java.absent.Bean", "docker/options/modules")
                .hasMessageNotContaining("plugins.directory");
    }

    @Test
    void another_version_of_a_library_lacks_a_method_a_constructor_and_a_field() throws Exception {
        Path jar = plugins().resolve("shelf/library.jar");
        library("public int port; public Client(String url) {} public void send(int bytes) {}", jar);
        plugin("void call() { var client = new org.library.Client(\"\"); client.send(client.port); }")
                .withDependency(jar)
                .writeTo(plugins().resolve("shelf/shelf.jar"));
        assertThat(check(Map.of())).noneMatch(warning -> warning.contains("missing"));

        library("public void send(long bytes) {}", jar);

        assertThatThrownBy(() -> check(Map.of()))
                .hasMessageContainingAll(
                        "constructor " + LIBRARY, "method " + LIBRARY + ".send(I)V", "field " + LIBRARY + ".port");
    }

    @Test
    void a_library_may_lack_an_optional_dependency_but_another_version_of_it_is_a_warning() throws Exception {
        Path metrics = PluginJar.in(temporary)
                .with("org.metrics.Meter", "package org.metrics; public class Meter { public void mark() {} }")
                .writeTo(temporary.resolve("metrics.jar"));
        Path jar = library(
                "static class Own extends org.metrics.Meter {} void use() { new org.metrics.Meter().mark(); new Own(); }",
                plugins().resolve("shelf/library.jar"),
                metrics);
        plugin("Object client = new org.library.Client();")
                .withDependency(jar)
                .writeTo(plugins().resolve("shelf/shelf.jar"));

        assertThat(check(Map.of())).singleElement().asString().contains("only checked when it starts");

        PluginJar.in(temporary)
                .with("org.metrics.Meter", "package org.metrics; public class Meter {}")
                .writeTo(plugins().resolve("shelf/metrics.jar"));
        assertThat(check(Map.of()))
                .anyMatch(warning -> warning.contains(LIBRARY + " uses the missing method org.metrics.Meter.mark"));
    }
}
