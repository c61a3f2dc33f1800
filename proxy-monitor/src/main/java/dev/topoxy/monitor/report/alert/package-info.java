/**
 * Sends messages to webhooks when the most important problem of an application starts, changes or ends.
 * {@link Webhooks} only reads the published results of the diagnosis, so a slow receiver can delay neither the clients
 * nor the diagnosis.
 */
@NullMarked
package dev.topoxy.monitor.report.alert;

import org.jspecify.annotations.NullMarked;
