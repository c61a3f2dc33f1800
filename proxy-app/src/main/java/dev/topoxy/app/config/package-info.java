/**
 * Reads and validates the proxy's configuration. Files and command-line options are parsed into nodes that remember
 * their positions for error messages. Each class whose name ends in {@code Section} defines and documents one part of
 * the file, and converts that part into the proxy's settings.
 */
@NullMarked
package dev.topoxy.app.config;

import org.jspecify.annotations.NullMarked;
