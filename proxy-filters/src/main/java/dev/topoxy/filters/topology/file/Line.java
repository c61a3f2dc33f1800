package dev.topoxy.filters.topology.file;

import dev.topoxy.core.log.LogText;

/**
 * One line of a file with a topology, and its line number for error messages.
 *
 * @param number the number of the line in the file; all lines that were unpacked from one JSON string have the same
 *     number
 */
record Line(int number, String text) {

    /** Returns an exception that names and quotes this line. */
    TopologyFormatException error(String problem) {
        return new TopologyFormatException("line " + number + ": " + LogText.quoted(text.strip()) + " " + problem);
    }
}
