/**
 * Tells a data catalog about the outputs that the monitor has observed, and that a description lacks.
 */
@NullMarked
package dev.topoxy.monitor.report.lineage;

import org.jspecify.annotations.NullMarked;
