package com.example;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.topoxy.plugin.DescriptionJson;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Stores the description of each group as a row of the table in schema.sql. All proxies share that table. */
public final class PostgresPlugin extends TopologyDescriptionStore {

    private static final ConfigDef SETTINGS = configDef()
            .define("url", Type.STRING, Importance.HIGH, "JDBC URL of the database.")
            .define("user", Type.STRING, Importance.HIGH, "User of the database.")
            .define("password.file", Type.STRING, Importance.HIGH, "File with the user's password.");

    private HikariDataSource pool;

    /** Validates plugin.config. "topoxy check" calls this method, so it must not need the database. */
    public static void check(Map<String, ?> configs) {
        TopologyDescriptionStore.check(configs);
        SETTINGS.parse(configs);
    }

    /** If this method throws an exception, a sidecar relays traffic, and tries again with a new instance. */
    @Override
    public void configure(Map<String, ?> configs) {
        var settings = new AbstractConfig(SETTINGS, configs, false);
        Path passwordFile = Path.of(settings.getString("password.file"));
        var config = new HikariConfig();
        config.setJdbcUrl(settings.getString("url"));
        // Each new connection reads the file, so a changed Secret needs no restart.
        config.setCredentialsProvider(() -> Credentials.of(settings.getString("user"), read(passwordFile)));
        // Every pod has a sidecar, and most of them are idle.
        config.setMaximumPoolSize(2);
        config.setMinimumIdle(0);
        config.setIdleTimeout(10_000);
        // A call must fail within plugin.timeout.ms, which is 10 s. An interrupt does not end a read from a socket.
        config.setConnectionTimeout(4_000);
        config.setValidationTimeout(1_000);
        config.addDataSourceProperty("connectTimeout", "3");
        config.addDataSourceProperty("socketTimeout", "5");
        pool = new HikariDataSource(config);
        // Fails now if the table is missing.
        run("SELECT group_id FROM topology_descriptions LIMIT 0");
        super.configure(configs);
    }

    @Override
    protected CompletableFuture<Void> store(
            AuthorizableRequestContext context, String groupId, Uuid id, StreamsGroupTopologyDescription description) {
        run("""
            INSERT INTO topology_descriptions VALUES (?, ?, ?::jsonb, now() + ? * interval '1 ms')
            ON CONFLICT (group_id) DO UPDATE SET description_id = excluded.description_id,
                description = excluded.description, expires_at = excluded.expires_at
            """, groupId, id.toString(), DescriptionJson.write(description), expiry().toMillis());
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected CompletableFuture<StreamsGroupTopologyDescription> load(String groupId, Uuid id) {
        List<String> found = run("""
            SELECT description FROM topology_descriptions WHERE group_id = ? AND description_id = ?
            """, groupId, id.toString());
        return CompletableFuture.completedFuture(found.isEmpty() ? null : DescriptionJson.read(found.get(0)));
    }

    @Override
    protected CompletableFuture<Void> remove(String groupId) {
        run("DELETE FROM topology_descriptions WHERE group_id = ?", groupId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    protected void keepAlive(String groupId, Duration unseenFor) {
        run("""
            UPDATE topology_descriptions SET expires_at = greatest(expires_at, now() + ? * interval '1 ms')
            WHERE group_id = ?
            """, expiry().minus(unseenFor).toMillis(), groupId);
    }

    @Override
    protected CompletableFuture<Set<String>> findExpired() {
        return CompletableFuture.completedFuture(
                Set.copyOf(run("SELECT group_id FROM topology_descriptions WHERE expires_at < now()")));
    }

    /** Also called after configure has failed. */
    @Override
    public void close() {
        super.close();
        if (pool != null) {
            pool.close();
        }
    }

    /** Runs a statement, and returns the first column of its rows, if it has any. */
    private List<String> run(String sql, Object... parameters) {
        try (var connection = pool.getConnection();
                var statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            List<String> values = new ArrayList<>();
            if (statement.execute()) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
            return values;
        } catch (SQLException e) {
            throw new IllegalStateException("The query has failed", e);
        }
    }

    private static String read(Path passwordFile) {
        try {
            return Files.readString(passwordFile).stripTrailing();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
