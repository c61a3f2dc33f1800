/**
 * The endpoints of the admin port: health checks, metrics, the API and the web page. Start at {@link Admin}, which lists
 * them.
 *
 * <p>Responses are records, which the command line reads too. Their components are the fields that {@code openapi.json}
 * documents. A value that is unknown is null in a record, and left out of the response.
 */
@NullMarked
package dev.topoxy.app.api;

import org.jspecify.annotations.NullMarked;
