package dev.topoxy.filters.topology.file;

import dev.topoxy.core.log.LogText;

/**
 * A line of text.
 *
 * @param number the number of the line in the file; all lines of a JSON string have the same
 */
record Line(int number, String text) {

    /** Returns an exception that names and quotes this line. */
    TopologyFormatException error(String problem) {
        return new TopologyFormatException("line " + number + ": " + LogText.quoted(text.strip()) + " " + problem);
    }
}
