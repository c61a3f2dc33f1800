/** Reads topologies from files as people save them: descriptions, logs, and the responses of HTTP endpoints. */
@NullMarked
package dev.topoxy.filters.topology.file;

import org.jspecify.annotations.NullMarked;
