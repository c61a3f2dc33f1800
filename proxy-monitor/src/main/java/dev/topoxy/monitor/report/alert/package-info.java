/**
 * Messages to webhooks when the leading problem of an application starts, changes or ends. {@link Webhooks} reads the
 * model like any other reader, so a receiver can delay neither clients nor the diagnosis.
 */
@NullMarked
package dev.topoxy.monitor.report.alert;

import org.jspecify.annotations.NullMarked;
