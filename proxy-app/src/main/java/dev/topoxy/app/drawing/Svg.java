package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Drawing.Edge;
import dev.topoxy.app.drawing.Drawing.Frame;
import dev.topoxy.app.drawing.Drawing.Shape;
import dev.topoxy.app.drawing.Drawing.Step;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes a laid-out topology diagram as a self-contained SVG image that looks like the web page. The image has its own
 * background, so it is readable on any page. It contains only ASCII, so it can be saved in any encoding.
 */
public final class Svg {

    private static final Area EMPTY_CANVAS = new Area(0, 0, 160, 48);
    private static final int CORNER = 7;
    private static final int ARROW = 5;
    private static final int LINE_HEIGHT = 13;

    /** Half the height of the ellipse on top of a state store's cylinder. */
    private static final int LID = 6;

    private final PrintWriter out;

    private Svg(PrintWriter out) {
        this.out = out;
    }

    /** Writes the image. Screen readers announce its title. */
    public static void write(Drawing drawing, String title, PrintWriter out) {
        new Svg(out).write(drawing, title);
    }

    private void write(Drawing drawing, String title) {
        boolean empty = drawing.shapes().isEmpty() && drawing.frames().isEmpty();
        Area canvas = empty ? EMPTY_CANVAS : new Area(0, 0, drawing.width(), drawing.height());
        markup(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%s' height='%s' viewBox='0 0 %1$s %2$s' role='img'>",
                canvas.width(), canvas.height());
        markup("<title>%s</title>", title);
        out.append("<style>\n").append(SvgStyle.CSS).append("</style>\n");
        rectangle("back", canvas, 8);
        if (empty) {
            caption(canvas, List.of(), "nothing to show");
        }
        drawing.frames().forEach(frame -> rectangle("frame", frame.area(), 12));
        drawing.edges().forEach(this::edge);
        drawing.frames().forEach(this::frameTitle);
        drawing.shapes().forEach(this::shape);
        markup("</svg>");
    }

    private void frameTitle(Frame frame) {
        Area area = frame.area();
        String title = Label.fit(frame.label(), area.width() - 15);
        // The halo is an outline behind the title. It keeps the title readable where an edge crosses it.
        text("title halo", frame.titleX(), area.y() + 22, title);
        text("title", frame.titleX(), area.y() + 22, title);
    }

    private void edge(Edge edge) {
        List<Point> points = new ArrayList<>(edge.points());
        String inferred = edge.inferred() == null ? "" : " inferred";
        if (edge.kind().equals("store")) {
            markup("<path class='store-link%s' d='%s'/>", inferred, rounded(points));
            return;
        }
        Point tip = points.remove(points.size() - 1);
        Point base = towards(tip, points.get(points.size() - 1), ARROW);
        points.add(base);
        int x = 4 * Integer.signum(tip.y() - base.y());
        int y = 4 * Integer.signum(tip.x() - base.x());
        String change = word(edge.change());
        markup("<path class='wire %s%s' d='%s'/>", change, inferred, rounded(points));
        markup(
                "<path class='arrow %s' d='M%sl%s %sL%sz'/>",
                change, xy(new Point(base.x() - x, base.y() - y)), 2 * x, 2 * y, xy(tip));
    }

    /** Returns a path along horizontal and vertical lines, with round corners. */
    private static String rounded(List<Point> points) {
        StringBuilder path = new StringBuilder("M" + xy(points.get(0)));
        for (int i = 1; i < points.size() - 1; i++) {
            Point before = points.get(i - 1);
            Point corner = points.get(i);
            Point after = points.get(i + 1);
            int radius = Math.min(CORNER, Math.min(distance(before, corner), distance(corner, after)) / 2);
            path.append("L" + xy(towards(corner, before, radius)));
            path.append("Q" + xy(corner) + " " + xy(towards(corner, after, radius)));
        }
        return path + "L" + xy(points.get(points.size() - 1));
    }

    private static int distance(Point one, Point other) {
        return Math.abs(one.x() - other.x()) + Math.abs(one.y() - other.y());
    }

    private static Point towards(Point from, Point to, int distance) {
        return new Point(
                from.x() + distance * Integer.signum(to.x() - from.x()),
                from.y() + distance * Integer.signum(to.y() - from.y()));
    }

    private static String xy(Point point) {
        return point.x() + " " + point.y();
    }

    private void shape(Shape shape) {
        Area area = shape.area();
        markup("<g class='%s'>", (word(shape.kind()) + " " + word(shape.role()) + " " + word(shape.change())).strip());
        if (shape.name() != null) {
            markup("<title>%s</title>", shape.name());
        }
        String label = Objects.requireNonNullElse(shape.label(), "");
        String note = shape.change() == null ? shape.note() : word(shape.change());
        switch (shape.kind()) {
            case STEPS -> steps(area, Objects.requireNonNull(shape.steps()));
            case STORE -> {
                cylinder(area);
                caption(area.moved(0, LID - 2), Label.wrap(label, area.width() - 24), note);
            }
            case TOPIC, APPLICATION -> {
                rectangle("shape", area, shape.kind() == Drawing.Kind.TOPIC ? area.height() / 2 : 9);
                caption(area, List.of(label), note);
            }
        }
        markup("</g>");
    }

    private void cylinder(Area area) {
        String start = xy(new Point(area.x(), area.y() + LID));
        String arc = "a" + area.width() / 2 + " " + LID + " 0 0 1 ";
        String right = arc + area.width() + " 0";
        String left = arc + -area.width() + " 0";
        markup("<path class='shape' d='M%s%sv%s%sz'/>", start, right, area.height() - 2 * LID, left);
        markup("<path class='shape lid' d='M%s%s%sz'/>", start, right, left);
    }

    /** Writes the lines of a name and a note, if there is one, in the middle of an area. */
    private void caption(Area area, List<String> name, String note) {
        int lines = name.size() + (note.isEmpty() ? 0 : 1);
        int y = area.y() + (area.height() - lines * LINE_HEIGHT) / 2 + LINE_HEIGHT - 2;
        for (String line : name) {
            text("name", area.middleX(), y, line);
            y += LINE_HEIGHT;
        }
        if (!note.isEmpty()) {
            text("note", area.middleX(), y, note);
        }
    }

    private void steps(Area area, List<Step> steps) {
        if (steps.isEmpty()) {
            rectangle("shape unknown", area, CORNER);
            caption(area, List.of(), "steps not reported");
            return;
        }
        rectangle("shape", area, CORNER);
        int top = area.y() + (area.height() - steps.size() * Element.ROW_HEIGHT) / 2;
        for (int i = 0; i < steps.size(); i++) {
            step(
                    steps.get(i),
                    new Area(area.x() + 2, top + i * Element.ROW_HEIGHT, area.width() - 4, Element.ROW_HEIGHT));
            if (i > 0) {
                markup("<path class='chain' d='M%s %sv6'/>", area.x() + 16, top + i * Element.ROW_HEIGHT - 3);
            }
        }
    }

    private void step(Step step, Area row) {
        Mark change = step.change();
        markup(
                "<g class='step %s %s'><title>%s</title>",
                step.generated() ? "generated" : "named", word(change), step.id());
        if (change != null) {
            rectangle("row", row, 5);
        }
        String icon = change == Mark.ADDED || change == Mark.REMOVED ? word(change) : step.icon();
        markup(
                "<path class='icon %s' transform='translate(%s %s)' d='%s'/>",
                icon, row.x() + 8, row.y() + 5, SvgStyle.icon(icon));
        text("label", row.x() + 27, row.y() + 15, step.label());
        markup("</g>");
    }

    private void rectangle(String style, Area area, int radius) {
        markup(
                "<rect class='%s' x='%s' y='%s' width='%s' height='%s' rx='%s'/>",
                style, area.x(), area.y(), area.width(), area.height(), radius);
    }

    private void text(String style, int x, int y, String text) {
        markup("<text class='%s' x='%s' y='%s'>%s</text>", style, x, y, text);
    }

    private static String word(@Nullable Enum<?> value) {
        return value == null ? "" : value.name().toLowerCase(Locale.ROOT);
    }

    /** Writes a line of markup, and escapes all values in it. */
    private void markup(String template, Object... values) {
        Object[] escaped =
                Arrays.stream(values).map(value -> escape(value.toString())).toArray();
        out.append(template.replace('\'', '"').formatted(escaped)).append('\n');
    }

    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        Label.plain(text).codePoints().forEach(c -> {
            if (c > '~' || "<>&\"'".indexOf(c) >= 0) {
                escaped.append("&#").append(c).append(';');
            } else {
                escaped.append((char) c);
            }
        });
        return escaped.toString();
    }
}
