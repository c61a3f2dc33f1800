package dev.topoxy.app.cli;

import java.io.PrintWriter;

/** Tells the user what a slow command is doing. A terminal shows only the latest step, and a log shows them all. */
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
