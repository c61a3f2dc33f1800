/**
 * Loads and validates the proxy's configuration. {@code ConfigLoader} parses a file or options with the package
 * {@code syntax}, and reads the result with the package {@code schema}. Each class whose name ends in {@code Section}
 * defines and documents one part of the file, and converts that part into the proxy's settings. {@code ProxySection} is
 * the top level, and the other sections are in one package for each subject.
 */
@NullMarked
package dev.topoxy.app.config;

import org.jspecify.annotations.NullMarked;
