package dev.topoxy.app.drawing;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;

/** A position in a topology diagram, in pixels. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record Point(int x, int y) {

    static List<Point> moved(List<Point> points, int right, int down) {
        return points.stream()
                .map(point -> new Point(point.x + right, point.y + down))
                .toList();
    }
}
