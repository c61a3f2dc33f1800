/**
 * Infers from Kafka requests what each thread of an application does or waits for. {@code ConnectionMeter} measures the
 * waits on one connection. {@code ThreadWaits} combines all connections of a thread, and derives the thread's main
 * activity. {@code ThreadAssessment} adds what is known about the thread's group member.
 */
@NullMarked
package dev.topoxy.monitor.observe.activity;

import org.jspecify.annotations.NullMarked;
