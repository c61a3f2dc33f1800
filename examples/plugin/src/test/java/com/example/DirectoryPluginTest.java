package com.example;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.topoxy.plugin.testkit.PluginContract;
import java.nio.file.Path;
import java.util.Map;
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
    void the_directory_is_required() {
        assertThrows(ConfigException.class, () -> DirectoryPlugin.check(Map.of()));
    }
}
