package dev.topoxy.app.cli;

import java.io.PrintWriter;

/**
 * Tells the user what a slow command is doing. On a terminal, each step overwrites the previous one. If standard error
 * is redirected, each step gets its own line.
 */
final class ProgressLine implements AutoCloseable {

    private static final String ERASE = "\r\033[K";

    private final PrintWriter err;
    private final boolean isTerminal = Terminal.isTerminal(Terminal.STANDARD_ERROR);

    ProgressLine(PrintWriter err) {
        this.err = err;
    }

    void show(String step) {
        err.print(isTerminal ? ERASE + step : step + "\n");
        err.flush();
    }

    @Override
    public void close() {
        err.print(isTerminal ? ERASE : "");
        err.flush();
    }
}
