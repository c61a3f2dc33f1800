/** What has happened to each application during the last day. {@link TimelineRecorder} writes and returns it. */
@NullMarked
package dev.topoxy.monitor.report.timeline;

import org.jspecify.annotations.NullMarked;
