/** Parses YAML and properties files into nodes that remember their positions for error messages. Knows no setting. */
@NullMarked
package dev.topoxy.app.config.syntax;

import org.jspecify.annotations.NullMarked;
