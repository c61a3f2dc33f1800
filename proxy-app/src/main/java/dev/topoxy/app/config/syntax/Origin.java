package dev.topoxy.app.config.syntax;

/**
 * Where a value of the configuration was written, so that error messages can point to it.
 *
 * @param source a file, an environment variable, or a command line option with its dashes
 * @param line the line in the source, starting with 1, or 0 if the source is a single value
 * @param column the column, starting with 1
 */
public record Origin(String source, int line, int column) {

    /** Returns the origin of a value that is not in a file. */
    public static Origin of(String source) {
        return new Origin(source, 0, 0);
    }

    boolean hasPosition() {
        return line > 0;
    }

    @Override
    public String toString() {
        return hasPosition() ? source + ":" + line + ":" + column : source;
    }
}
