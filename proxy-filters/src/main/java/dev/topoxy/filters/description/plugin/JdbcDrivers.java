package dev.topoxy.filters.description.plugin;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.ServiceLoader;

/**
 * Registers the JDBC drivers of a plugin with {@link DriverManager}, and deregisters them. {@code DriverManager} itself
 * looks for drivers only once in the life of the JVM, and keeps them and their class loaders forever.
 *
 * <p>{@code DriverManager} only shows a driver to classes that can load it. {@link PluginClassLoader} therefore defines
 * a copy of this class beside the plugin's classes, so this class must not use any other class of the proxy.
 */
final class JdbcDrivers {

    private JdbcDrivers() {}

    /** Registers the drivers that the plugin's jars declare as services. */
    static void register() throws SQLException {
        // A driver registers itself when its class is initialized. But a plugin may have deregistered it since.
        for (Driver driver : ServiceLoader.load(Driver.class, JdbcDrivers.class.getClassLoader())) {
            if (DriverManager.drivers().noneMatch(driver.getClass()::isInstance)) {
                DriverManager.registerDriver(driver);
            }
        }
    }

    static void deregister() throws SQLException {
        for (Driver driver : Collections.list(DriverManager.getDrivers())) {
            if (driver.getClass().getClassLoader() == JdbcDrivers.class.getClassLoader()) {
                DriverManager.deregisterDriver(driver);
            }
        }
    }
}
