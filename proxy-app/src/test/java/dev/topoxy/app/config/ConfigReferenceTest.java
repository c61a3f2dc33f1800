package dev.topoxy.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.config.syntax.ConfigErrors;
import dev.topoxy.app.config.syntax.ConfigNode;
import dev.topoxy.app.config.syntax.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks {@code docs/configuration.md}, which is generated from the schema. To update it, run the test with
 * {@code -Dtopoxy.write.docs=true}.
 */
class ConfigReferenceTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "configuration.md");

    @Test
    void the_reference_matches_the_schema() throws IOException {
        if (Boolean.getBoolean("topoxy.write.docs")) {
            Files.createDirectories(DOCUMENT.getParent());
            Files.writeString(DOCUMENT, ConfigReference.markdown());
        }
        assertThat(Files.readString(DOCUMENT)).isEqualTo(ConfigReference.markdown());
    }

    @Test
    void every_default_is_a_valid_value() {
        for (Section section : ProxySection.SECTION.all().toList()) {
            for (ConfigKey<?> key : section.keys()) {
                key.defaultValue().ifPresent(written -> {
                    ConfigNode node = new ConfigNode.Scalar(Origin.of("default"), written);
                    assertThat(key.type().read(node, key.name(), new ConfigErrors()))
                            .as(key.name())
                            .isPresent();
                });
            }
        }
    }
}
