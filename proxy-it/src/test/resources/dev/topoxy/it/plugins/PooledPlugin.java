package com.pooled;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;

/** The PostgreSQL example with a connection pool, which has threads, timeouts and exceptions of its own. */
public final class PooledPlugin extends PostgresPlugin {

    private final HikariDataSource pool = new HikariDataSource();

    /** The first call comes from {@code configure}, before any other thread uses the plugin. */
    @Override
    Connection connect(String url, Properties properties) throws SQLException {
        if (pool.getJdbcUrl() == null) {
            pool.setJdbcUrl(url);
            pool.setDataSourceProperties(properties);
            pool.addDataSourceProperty("ApplicationName", "pool");
            pool.setMaximumPoolSize(2);
            pool.setConnectionTimeout(4_000);
            pool.setValidationTimeout(1_000);
        }
        return pool.getConnection();
    }

    @Override
    public void close() {
        super.close();
        pool.close();
    }
}
