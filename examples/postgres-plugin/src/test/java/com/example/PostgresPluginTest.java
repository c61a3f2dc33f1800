package com.example;

import dev.topoxy.plugin.testkit.PluginContract;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Needs a database with the table of schema.sql:
 * {@code mvn test -Dpostgres.url=jdbc:postgresql://localhost/topoxy -Dpostgres.password.file=/path/to/password}
 */
@EnabledIfSystemProperty(named = "postgres.url", matches = ".+", disabledReason = "Set -Dpostgres.url")
class PostgresPluginTest extends PluginContract {

    @Override
    protected Class<PostgresPlugin> pluginClass() {
        return PostgresPlugin.class;
    }

    @Override
    protected Map<String, String> configs() {
        return Map.of(
                "url", System.getProperty("postgres.url"),
                "user", System.getProperty("postgres.user", "topoxy"),
                "password.file", System.getProperty("postgres.password.file", "password"));
    }
}
