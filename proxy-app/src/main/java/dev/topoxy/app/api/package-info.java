/**
 * The endpoints of the admin port: health checks, metrics, the API and the web page. Start at {@link Admin}, which
 * lists them.
 *
 * <p>Responses are Java records, into which the command-line tools also parse them. The components of these records are
 * the JSON fields that {@code openapi.json} documents. An unknown value is null in the record, and left out of the
 * JSON.
 */
@NullMarked
package dev.topoxy.app.api;

import org.jspecify.annotations.NullMarked;
