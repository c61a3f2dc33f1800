/** Defines what a setting and a section are, and reads values by their types. Knows no particular setting. */
@NullMarked
package dev.topoxy.app.config.schema;

import org.jspecify.annotations.NullMarked;
