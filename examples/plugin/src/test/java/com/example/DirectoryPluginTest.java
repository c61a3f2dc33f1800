package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.topoxy.plugin.testkit.PluginContract;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * To test a rule of your own, call {@code push(startPlugin(), "group", Uuid.randomUuid(), description("node"))}. If the
 * plugin rejects the description, that call throws.
 */
class DirectoryPluginTest extends PluginContract {

    @TempDir
    Path directory;

    @Override
    protected Class<DirectoryPlugin> pluginClass() {
        return DirectoryPlugin.class;
    }

    @Override
    protected Map<String, String> configs() {
        return Map.of("directory", directory.toString());
    }

    @Test
    void another_proxy_finds_a_group_when_the_expiry_of_its_own_proxy_has_passed() throws Exception {
        push(startPlugin(), "kept", Uuid.randomUuid(), description("node"));
        try (var owner = new DirectoryPlugin()) {
            owner.configure(Map.of("directory", directory.toString(), "expiry.ms", "60000"));
            push(owner, "retired/1", Uuid.randomUuid(), description("node"));
        }
        for (File file : directory.toFile().listFiles()) {
            file.setLastModified(file.lastModified() - 120_000);
        }

        assertEquals(Set.of("retired/1"), ((DirectoryPlugin) startPlugin()).findExpired().get());
    }

    @Test
    void the_directory_is_required() {
        assertThrows(ConfigException.class, () -> DirectoryPlugin.check(Map.of()));
    }
}
