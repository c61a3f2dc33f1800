package dev.topoxy.app.cli;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The terminal of this process. Shows full screens and reads single keys. The terminal's settings are restored when
 * this object is closed, or when the process is interrupted.
 */
final class Terminal implements AutoCloseable {

    /** The keys that commands use. */
    enum Key {
        NONE,
        UP,
        DOWN,
        ENTER,
        BACK,
        QUIT
    }

    /** Size in characters. */
    record Size(int width, int height) {}

    static final int STANDARD_OUTPUT = 1;
    static final int STANDARD_ERROR = 2;

    private static final File DEVICE = new File("/dev/tty");
    private static final Size DEFAULT_SIZE = new Size(80, 24);
    private static final String ESCAPE = "\033";

    private final String settings;
    private final FileInputStream in;
    private final FileOutputStream out;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Terminal(String settings) throws IOException {
        this.settings = settings;
        this.in = new FileInputStream(DEVICE);
        this.out = new FileOutputStream(DEVICE);
    }

    /** Returns the terminal, or empty if standard output is not a terminal. */
    static Optional<Terminal> open() {
        try {
            if (!isTerminal(STANDARD_OUTPUT)) {
                return Optional.empty();
            }
            Terminal terminal = new Terminal(stty("-g"));
            Runtime.getRuntime().addShutdownHook(new Thread(terminal::close, "restore-terminal"));
            // Reading a key returns after a second, so that the screen can be refreshed.
            stty("-echo", "-icanon", "min", "0", "time", "10");
            terminal.write(ESCAPE + "[?1049h" + ESCAPE + "[?25l");
            return Optional.of(terminal);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns whether a file descriptor of this process is a terminal. */
    static boolean isTerminal(int descriptor) {
        try {
            return new ProcessBuilder("test", "-t", Integer.toString(descriptor))
                            .inheritIO()
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Replaces characters that could control a terminal, except line ends. Names in the text come from clients. */
    static String printable(String text) {
        StringBuilder printable = new StringBuilder(text.length());
        text.codePoints()
                .map(c -> c != '\n' && (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT)
                        ? '\ufffd'
                        : c)
                .forEach(printable::appendCodePoint);
        return printable.toString();
    }

    /** Wraps and indents a text. A line only exceeds the given width if a single word is too long. */
    static List<String> wrapped(String indent, String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ", -1)) {
            if (!line.isEmpty() && indent.length() + line.length() + 1 + word.length() > width) {
                lines.add(indent + line);
                line.setLength(0);
            }
            line.append(line.isEmpty() ? "" : " ").append(word);
        }
        lines.add(indent + line);
        return lines;
    }

    private static String stty(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectInput(DEVICE)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException("stty failed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
        return output;
    }

    Size size() {
        try {
            String[] parts = stty("size").split(" ", 2);
            Size size = new Size(Integer.parseInt(parts[1]), Integer.parseInt(parts[0]));
            return size.width > 0 && size.height > 0 ? size : DEFAULT_SIZE;
        } catch (IOException | RuntimeException e) {
            return DEFAULT_SIZE;
        }
    }

    /**
     * Replaces the content of the screen.
     *
     * @param lines lines without control characters that fit on the screen
     * @param selected index of the line to highlight, or -1
     */
    void show(List<String> lines, int selected) throws IOException {
        StringBuilder screen = new StringBuilder(ESCAPE + "[H");
        for (int i = 0; i < lines.size(); i++) {
            screen.append(i == selected ? ESCAPE + "[7m" : "")
                    .append(lines.get(i))
                    .append(ESCAPE + "[0m" + ESCAPE + "[K")
                    .append(i < lines.size() - 1 ? "\r\n" : "");
        }
        write(screen + ESCAPE + "[J");
    }

    private void write(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Waits for a key for up to a second. */
    Key read() throws IOException {
        byte[] typed = new byte[8];
        int length = in.read(typed);
        return switch (length <= 0 ? "" : new String(typed, 0, length, StandardCharsets.US_ASCII)) {
            case ESCAPE + "[A", ESCAPE + "OA", "k" -> Key.UP;
            case ESCAPE + "[B", ESCAPE + "OB", "j" -> Key.DOWN;
            case "\r", "\n" -> Key.ENTER;
            case ESCAPE, ESCAPE + "[D", ESCAPE + "OD", "\177", "\b" -> Key.BACK;
            case "q" -> Key.QUIT;
            default -> Key.NONE;
        };
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                write(ESCAPE + "[?25h" + ESCAPE + "[?1049l");
                stty(settings);
            } catch (IOException e) {
                // The terminal no longer exists.
            }
        }
    }
}
