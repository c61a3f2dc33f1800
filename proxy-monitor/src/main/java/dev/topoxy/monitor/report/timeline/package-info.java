/**
 * The timeline of each application, which lists the events of the last day. {@link TimelineRecorder} records and
 * returns the timelines. An entry says what was known at its time, and is never changed. What is learned later is a
 * further entry of the same {@link Incident}.
 */
@NullMarked
package dev.topoxy.monitor.report.timeline;

import org.jspecify.annotations.NullMarked;
