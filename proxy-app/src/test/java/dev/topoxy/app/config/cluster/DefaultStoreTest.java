package dev.topoxy.app.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultStoreTest {

    private static final String FILE = ", topology.description: {group.streams.topology.description.class: file}";

    @TempDir
    Path home;

    private ClusterConfig load(String mode, String variable, String servers, String more)
            throws InvalidConfigException {
        String text = "{mode: %s, clusters: [{bootstrap.servers: '%s'%s}]}".formatted(mode, servers, more);
        return new ConfigLoader(home, Map.of(StoreChoice.VARIABLE, variable), true)
                .fromText("test", text)
                .clusters()
                .get(0);
    }

    @ParameterizedTest
    @CsvSource({
        "gateway, '', file, false",
        "sidecar, '', memory, true",
        "viewer, '', kafka, false",
        "gateway, memory, memory, false",
        "sidecar, memory, memory, false",
        "viewer, memory, kafka, false"
    })
    void the_mode_and_the_environment_give_the_default(String mode, String variable, String store, boolean forgets)
            throws Exception {
        ClusterConfig cluster = load(mode, variable, "b:9092", "");

        assertThat(cluster.topologyDescription().orElseThrow().plugin()).isEqualTo(store);
        assertThat(cluster.forgetsByDefault()).isEqualTo(forgets);
    }

    @Test
    void the_setting_overrides_the_environment() throws Exception {
        assertThat(load("gateway", "memory", "b:9092", FILE)
                        .topologyDescription()
                        .orElseThrow()
                        .plugin())
                .isEqualTo("file");
    }

    @Test
    void a_misspelled_variable_is_named() {
        assertThatThrownBy(() -> load("gateway", "memroy", "b:9092", ""))
                .hasMessageContainingAll(StoreChoice.VARIABLE, "memroy");
    }

    @Test
    void only_a_store_that_nobody_has_chosen_belongs_to_a_cluster_id() throws Exception {
        assertThat(isDefaultFileStore("gateway", "")).isTrue();
        assertThat(isDefaultFileStore("gateway", ", topology.description: {plugin.config: {history: 3}}"))
                .isTrue();
        assertThat(isDefaultFileStore("gateway", FILE)).isFalse();
        assertThat(isDefaultFileStore("gateway", ", topology.description: {plugin.config: {directory: here}}"))
                .isFalse();
        assertThat(isDefaultFileStore("sidecar", "")).isFalse();
    }

    private boolean isDefaultFileStore(String mode, String more) throws InvalidConfigException {
        return load(mode, "", "b:9092", more).serviceSetup().orElseThrow().isDefaultFileStore();
    }

    @Test
    void the_check_names_the_choices_if_the_directory_cannot_be_written() throws Exception {
        Files.createFile(home.resolve("data"));

        assertThat(load("gateway", "", "b:9092", "").defaultStoreProblem().orElseThrow())
                .contains(
                        home.resolve("data").toString(),
                        "plugin.config.directory",
                        "--topology-plugin",
                        "kafka",
                        "memory");
    }
}
