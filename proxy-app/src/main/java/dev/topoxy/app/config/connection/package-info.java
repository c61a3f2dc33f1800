/** The settings for connections: the addresses of brokers and endpoints, TLS, and logins. */
@NullMarked
package dev.topoxy.app.config.connection;

import org.jspecify.annotations.NullMarked;
