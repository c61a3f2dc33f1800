package dev.topoxy.app.drawing;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The input of the layout of a diagram: boxes of a known size, links between them, and frames around some of the boxes.
 * Boxes, links and frames are identified by their index.
 *
 * @param frames number of frames
 */
public record Graph(int frames, List<Box> boxes, List<Link> links) {

    /** The frame number of a box that is outside all frames. */
    static final int NO_FRAME = -1;

    /**
     * A box.
     *
     * @param frame number of its frame, or {@link #NO_FRAME}
     * @param first whether the box must be at the top of its frame
     */
    public record Box(int frame, int width, int height, boolean first) {}

    /** A side of a box. */
    public enum Side {
        TOP,
        BOTTOM,
        LEFT,
        RIGHT,
        /** The side that faces the other end of the link. */
        LEFT_OR_RIGHT
    }

    /**
     * The place where a link touches a box.
     *
     * @param offset distance from the left or upper end of the side
     */
    public record Port(int box, Side side, int offset) {

        Port onBox(int other) {
            return new Port(other, side, offset);
        }
    }

    /** The end of a link at which space for a short text is needed. */
    public enum Text {
        NONE,
        START,
        END
    }

    /**
     * A link between two different boxes.
     *
     * @param upwards whether the second box should be above the first one, because the link closes a loop
     */
    public record Link(Port from, Port to, boolean upwards, Text text) {

        Link between(Port start, Port end) {
            return new Link(start, end, upwards, text);
        }
    }

    public Graph {
        boxes = List.copyOf(boxes);
        links = List.copyOf(links);
    }

    /**
     * Returns the largest number of links that start at one box. This method is public because {@code ElkLayout} calls
     * it from a different class loader.
     */
    public long mostLinksFromOneBox() {
        return links.stream()
                .collect(Collectors.groupingBy(link -> link.from.box, Collectors.counting()))
                .values()
                .stream()
                .reduce(0L, Math::max);
    }
}
