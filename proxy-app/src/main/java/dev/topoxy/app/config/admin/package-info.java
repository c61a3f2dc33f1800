/** The settings of the admin port, and who may use it. */
@NullMarked
package dev.topoxy.app.config.admin;

import org.jspecify.annotations.NullMarked;
