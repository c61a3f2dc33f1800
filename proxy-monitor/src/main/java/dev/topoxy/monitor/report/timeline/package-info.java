/**
 * The timeline of each application, which lists the events of the last day. {@link TimelineRecorder} records and
 * returns the timelines.
 */
@NullMarked
package dev.topoxy.monitor.report.timeline;

import org.jspecify.annotations.NullMarked;
