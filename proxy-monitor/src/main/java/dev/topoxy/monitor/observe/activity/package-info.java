/**
 * What each thread of an application does or waits for, as far as its requests show. {@code ConnectionMeter} divides the
 * time of one connection, {@code ThreadWaits} judges those of a thread together, and {@code ThreadAssessment} adds what is
 * known about its member.
 */
@NullMarked
package dev.topoxy.monitor.observe.activity;

import org.jspecify.annotations.NullMarked;
