package dev.topoxy.filters.description.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.topoxy.filters.description.TopologyDescriptionSettings;
import dev.topoxy.filters.testkit.PluginJar;
import dev.topoxy.filters.testkit.TestServices;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts plugins that use JDBC again and again. Their database is a file, which is down while it does not exist. */
@Tag("long")
class PluginRestartTest {

    private static final String DRIVER_THREAD = "tiny-driver";

    /** Like real drivers, this one registers itself once, and has a thread that runs until it is deregistered. */
    private static final String DRIVER = """
        package org.tiny;
        import java.sql.*;
        import java.util.Properties;
        public class TinyDriver implements Driver {
            static {
                Thread cleaner = new Thread(() -> {
                    try { Thread.sleep(Long.MAX_VALUE); } catch (InterruptedException stopped) {}
                }, "tiny-driver");
                cleaner.setDaemon(true);
                cleaner.start();
                try {
                    DriverManager.registerDriver(new TinyDriver(), () -> {
                        cleaner.interrupt();
                        try { cleaner.join(); } catch (InterruptedException e) {}
                    });
                } catch (SQLException e) { throw new IllegalStateException(e); }
            }
            public Connection connect(String url, Properties info) throws SQLException {
                if (!new java.io.File(url.substring("jdbc:tiny:".length())).exists()) {
                    throw new SQLException("the database is down");
                }
                return (Connection) java.lang.reflect.Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (p, m, a) -> null);
            }
            public boolean acceptsURL(String url) { return url.startsWith("jdbc:tiny:"); }
            public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) { return null; }
            public int getMajorVersion() { return 1; }
            public int getMinorVersion() { return 0; }
            public boolean jdbcCompliant() { return false; }
            public java.util.logging.Logger getParentLogger() { return null; }
        }
        """;

    private static final String CONNECTS = """
        static void connect(Object url) {
            try { java.sql.DriverManager.getConnection((String) url); }
            catch (java.sql.SQLException e) { throw new IllegalStateException(e.getMessage(), e); }
        }
        """;

    private static final String TABLE = CONNECTS + """
        private static int open;
        public void configure(Map<String, ?> configs) {
            if (++open > 1) throw new IllegalStateException("shares its static fields");
            connect(configs.get("url"));
            super.configure(configs);
        }
        public void close() { open--; super.close(); }
        """;

    private static final String DEREGISTERS = CONNECTS + """
        public void configure(Map<String, ?> configs) { connect(configs.get("url")); }
        public void close() {
            for (java.sql.Driver driver : Collections.list(java.sql.DriverManager.getDrivers())) {
                try { java.sql.DriverManager.deregisterDriver(driver); } catch (java.sql.SQLException e) {}
            }
        }
        """;

    private static final String STATIC_POOL = CONNECTS + """
        static String url;
        static class Pool {
            static { connect(url); }
        }
        public void configure(Map<String, ?> configs) { url = (String) configs.get("url"); new Pool(); }
        """;

    private static Path built;

    @TempDir
    private Path temporary;

    private Path plugins;
    private Path database;

    @BeforeAll
    static void build(@TempDir Path directory) throws IOException {
        built = PluginJar.in(directory)
                .with("org.tiny.TinyDriver", DRIVER)
                .withService("java.sql.Driver", "org.tiny.TinyDriver")
                .withStore("acme.Table", TABLE)
                .withStore("acme.Deregisters", DEREGISTERS)
                .withStore("acme.StaticPool", STATIC_POOL)
                .writeTo(directory.resolve("table.jar"));
    }

    @BeforeEach
    void install() throws IOException {
        plugins = Files.createDirectory(temporary.resolve("plugins"));
        database = temporary.resolve("database");
        Files.copy(built, plugins.resolve("table.jar"));
    }

    @AfterEach
    void stopDrivers() throws InterruptedException {
        for (Thread thread : driverThreads()) {
            thread.interrupt();
            thread.join();
        }
    }

    private static List<Thread> driverThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(DRIVER_THREAD))
                .toList();
    }

    private TopologyDescriptionSettings settings(String plugin) {
        return PluginLoaderTest.settings(plugin, Optional.of(plugins), Map.of("url", "jdbc:tiny:" + database));
    }

    private void assertStarts(String plugin) throws PluginLoadException {
        try (var service = TestServices.open(settings(plugin))) {
            assertThat(service.isLoaded()).isTrue();
        }
    }

    private void failToStart(String plugin, int times) {
        for (int i = 0; i < times; i++) {
            assertThatThrownBy(() -> TestServices.open(settings(plugin))).hasMessageContaining("the database is down");
        }
    }

    @Test
    void a_plugin_starts_when_its_database_is_up_and_again_with_other_settings() throws Exception {
        failToStart("acme.Table", 2);

        Files.createFile(database);
        assertStarts("acme.Table");

        database = Files.createFile(temporary.resolve("other"));
        PluginCheck.checkClassAndSettings(settings("acme.Table"));
        assertStarts("acme.Table");
    }

    @Test
    void failed_starts_leave_neither_classes_nor_threads_behind() {
        failToStart("acme.Table", 10);
        long classes = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();

        failToStart("acme.Table", 190);

        assertThat(driverThreads()).hasSize(1);
        // The margins are for the JVM's own classes and threads. They are far less than one for each start.
        assertThat(ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount())
                .isLessThan(classes + 100);
        assertThat(ManagementFactory.getThreadMXBean().getThreadCount()).isLessThan(threads + 10);
    }

    @Test
    void a_replaced_jar_finds_its_driver_and_the_previous_driver_is_deregistered() throws Exception {
        failToStart("acme.Table", 1);
        List<Thread> previous = driverThreads();

        Path next = Files.copy(built, temporary.resolve("next.jar"));
        Files.move(next, plugins.resolve("table.jar"), StandardCopyOption.REPLACE_EXISTING);
        Files.createFile(database);

        assertStarts("acme.Table");
        assertThat(driverThreads()).hasSize(1).doesNotContainAnyElementsOf(previous);
    }

    @Test
    void a_static_initializer_that_failed_runs_again() throws Exception {
        failToStart("acme.StaticPool", 3);

        Files.createFile(database);

        assertStarts("acme.StaticPool");
        assertThat(driverThreads()).hasSize(1);
    }

    @Test
    void a_plugin_that_deregisters_its_driver_starts_again() throws Exception {
        Files.createFile(database);

        assertStarts("acme.Deregisters");
        assertStarts("acme.Deregisters");
    }

    @Test
    void the_plugins_of_two_clusters_share_no_static_fields() throws Exception {
        Files.createFile(database);
        assertStarts("acme.Table");

        try (var ofOtherCluster = TestServices.open(settings("acme.Table"))) {
            assertStarts("acme.Table");
        }
    }
}
