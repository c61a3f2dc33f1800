/**
 * The endpoints of the admin port: health checks, metrics, the API and the web page. Start at {@link Admin}, which lists
 * them.
 */
@NullMarked
package dev.topoxy.app.api;

import org.jspecify.annotations.NullMarked;
