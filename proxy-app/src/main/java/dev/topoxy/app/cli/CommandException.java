package dev.topoxy.app.cli;

/** Thrown when a command fails. The message is shown to the user as is. */
public final class CommandException extends Exception {
    private static final long serialVersionUID = 1L;

    /** The exit code if a command or the proxy failed. */
    public static final int FAILED = 1;

    /** The exit code for invalid options or configuration. */
    public static final int INVALID = 2;

    private final int exitCode;
    private final String output;

    private CommandException(int exitCode, String output, String message) {
        super(message);
        this.exitCode = exitCode;
        this.output = output;
    }

    /** Returns an exception for options that the user has to change. */
    public static CommandException usage(String message) {
        return new CommandException(INVALID, "", message);
    }

    /** Returns an exception for a command that failed although its options are valid. */
    static CommandException failure(String message) {
        return new CommandException(FAILED, "", message);
    }

    /**
     * Returns an exception for a command that completed with a negative result.
     *
     * @param output the result, which is printed as if the command had succeeded
     */
    static CommandException rejection(int exitCode, String output, String message) {
        return new CommandException(exitCode, output, message);
    }

    /** Returns whether the user has to change the options. */
    public boolean isUsageError() {
        return exitCode == INVALID;
    }

    public int exitCode() {
        return exitCode;
    }

    /** Returns the text for the standard output, which may be empty. */
    public String output() {
        return output;
    }
}
