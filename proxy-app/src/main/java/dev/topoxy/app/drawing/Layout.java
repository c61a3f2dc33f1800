package dev.topoxy.app.drawing;

import java.util.List;

/**
 * The result of laying out a {@link Graph}: the positions of its frames, boxes and links, in the same order as in the
 * graph.
 *
 * @param links start, bends and end of each link
 */
public record Layout(int width, int height, List<Area> frames, List<Area> boxes, List<List<Point>> links) {

    public Layout {
        frames = List.copyOf(frames);
        boxes = List.copyOf(boxes);
        links = List.copyOf(links);
    }
}
