package dev.topoxy.app.drawing;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a diagram, without positions: shapes, lines between them, and a frame around the shapes of each
 * subtopology. A diagram shows either one topology, or several applications and the topics between them. Names may
 * contain any text.
 */
public final class Diagram {

    /** Suffix that distinguishes a removed element from a new one with the same name. */
    public static final String REMOVED_SUFFIX = " (removed)";

    /** The type of element that a shape represents. */
    public enum Kind {
        SOURCE,
        PROCESSOR,
        SINK,
        STORE,
        TOPIC,
        REPARTITION_TOPIC,
        APPLICATION,
        /** A placeholder for all nodes of a subtopology that has no topology description. */
        UNKNOWN_STEPS;

        boolean isStep() {
            return this == SOURCE || this == PROCESSOR || this == SINK;
        }

        boolean isTopic() {
            return this == TOPIC || this == REPARTITION_TOPIC;
        }
    }

    /** How a shape or line has changed since an earlier version of the topology. */
    public enum Mark {
        NONE,
        ADDED,
        REMOVED,
        CHANGED;

        /** Returns this mark as the API shows it. */
        @Nullable
        Mark orNull() {
            return this == NONE ? null : this;
        }
    }

    /**
     * A frame around the shapes of a subtopology or a global store.
     *
     * @param id id of the subtopology
     * @param global whether this is a global store
     */
    public record Frame(String id, String title, boolean global) {

        /** The id of an extra frame for the topics and state stores whose subtopology is unknown. */
        static final String UNKNOWN = "?";

        static Frame ofSubtopology(String id) {
            return new Frame(id, id.equals(UNKNOWN) ? "Unknown subtopology" : "Subtopology " + id, false);
        }

        /** Returns the kind of this frame as the API shows it. */
        String kind() {
            return global ? "global" : id.equals(UNKNOWN) ? "unknown" : "subtopology";
        }
    }

    /**
     * A shape.
     *
     * @param frame number of the frame that contains the shape; empty for a shape outside all frames
     * @param note text in addition to the name; may be empty
     */
    public record Shape(Kind kind, String name, String note, OptionalInt frame, Mark mark) {

        private static final String OBSERVED = "observed";

        static Shape observedOutput(String topic) {
            return new Shape(Kind.TOPIC, topic, OBSERVED, OptionalInt.empty(), Mark.NONE);
        }

        boolean isObservedOutput() {
            return kind == Kind.TOPIC && note.equals(OBSERVED);
        }

        static Shape unknownSteps(OptionalInt frame) {
            return new Shape(Kind.UNKNOWN_STEPS, "unknown steps", "", frame, Mark.NONE);
        }
    }

    /**
     * A line between two shapes, which are identified by their numbers.
     *
     * @param inferred whether Topoxy has only inferred this connection, without having observed it
     */
    public record Line(int from, int to, Mark mark, boolean inferred) {}

    private final List<Frame> frames = new ArrayList<>();
    private final List<Shape> shapes = new ArrayList<>();

    /** The lines, keyed by the numbers of the two shapes that they connect, in insertion order. */
    private final Map<List<Integer>, Line> lines = new LinkedHashMap<>();

    private record Key(Kind kind, String name, OptionalInt frame) {}

    private final Map<Key, Integer> numbers = new HashMap<>();

    /** Adds a frame and returns its number. */
    public int frame(Frame frame) {
        frames.add(frame);
        return frames.size() - 1;
    }

    /**
     * Adds a shape and returns its number. If the frame already has a shape of this kind and name, returns the number
     * of that shape.
     */
    public int shape(Shape shape) {
        Key key = new Key(shape.kind, shape.name, shape.frame);
        return Objects.requireNonNull(numbers.computeIfAbsent(key, first -> {
            shapes.add(shape);
            return shapes.size() - 1;
        }));
    }

    /** Adds a line, unless there is already one between these shapes in the same direction. */
    public void line(int from, int to, Mark mark) {
        line(new Line(from, to, mark, false));
    }

    void line(Line line) {
        lines.putIfAbsent(List.of(line.from, line.to), line);
    }

    public List<Frame> frames() {
        return List.copyOf(frames);
    }

    public List<Shape> shapes() {
        return List.copyOf(shapes);
    }

    /** Returns the numbers of the shapes in each frame that has any. The key of those outside all frames is empty. */
    Map<OptionalInt, List<Integer>> shapesByFrame() {
        return IntStream.range(0, shapes.size())
                .boxed()
                .collect(Collectors.groupingBy(number -> shapes.get(number).frame));
    }

    public List<Line> lines() {
        return List.copyOf(lines.values());
    }

    /** Returns whether the diagram marks differences between two versions. */
    boolean showsChanges() {
        return shapes.stream().anyMatch(shape -> shape.mark != Mark.NONE)
                || lines.values().stream().anyMatch(line -> line.mark != Mark.NONE);
    }

    /** Returns a string that identifies the content. Equal diagrams have the same digest. */
    public String digest() {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            DataOutputStream out =
                    new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            for (Frame frame : frames) {
                write(out, frame.id);
                write(out, frame.title);
                out.writeBoolean(frame.global);
            }
            for (Shape shape : shapes) {
                write(out, shape.kind.name());
                write(out, shape.mark.name());
                out.writeInt(shape.frame.orElse(-1));
                write(out, shape.name);
                write(out, shape.note);
            }
            for (Line line : lines.values()) {
                out.writeInt(line.from);
                out.writeInt(line.to);
                write(out, line.mark.name());
                out.writeBoolean(line.inferred);
            }
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException | IOException e) {
            throw new IllegalStateException("cannot compute a SHA-256 digest", e);
        }
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        out.writeInt(text.length());
        out.writeChars(text);
    }
}
