package dev.topoxy.app.config;

import dev.topoxy.app.config.schema.ConfigKey;
import dev.topoxy.app.config.schema.Section;
import dev.topoxy.app.surface.Surface;
import dev.topoxy.filters.client.KafkaAccess;
import dev.topoxy.filters.description.store.BuiltInStores;
import dev.topoxy.filters.description.store.StoreConfigKeys;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class SettingSurfaceTest {

    private static final Pattern CHOICE = Pattern.compile("one of (.*?)(, or several.*)?$");

    private final Surface surface = new Surface();

    @Test
    void settings_with_their_values_and_defaults_are_kept() throws IOException {
        ProxySection.SECTION.all().forEach(this::add);
        BuiltInStores.names().forEach(this::addStore);
        surface.assertMatches("settings.txt");
    }

    private void add(Section section) {
        String heading = section.path().isEmpty() ? "(top level)" : section.path();
        section.names().forEach(name -> surface.add(heading, name));
        for (ConfigKey<?> key : section.keys()) {
            key.defaultValue().ifPresent(value -> surface.add(heading, key.name() + " default " + value));
            Matcher choice = CHOICE.matcher(key.type().description());
            if (choice.find()) {
                for (String value : choice.group(1).split(", ", -1)) {
                    surface.add(heading, key.name() + " = " + value);
                }
            }
        }
    }

    private void addStore(String store) {
        String heading = "plugin.config of " + store;
        StoreConfigKeys keys =
                BuiltInStores.keys(store, KafkaAccess.plain("broker:9092")).orElseThrow();
        // Includes the prefixes for the settings of Kafka clients.
        keys.similarKeys("").forEach(name -> surface.add(heading, name));
        keys.definition().defaultValues().forEach((name, value) -> {
            if (value != null && !value.toString().isEmpty()) {
                surface.add(heading, name + " default " + value);
            }
        });
    }
}
