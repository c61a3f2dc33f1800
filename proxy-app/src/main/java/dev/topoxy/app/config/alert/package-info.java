/** The settings that say what is normal for an application, and where alerts go. */
@NullMarked
package dev.topoxy.app.config.alert;

import org.jspecify.annotations.NullMarked;
