package dev.topoxy.app.api;

import dev.topoxy.app.drawing.Area;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Drawing;
import dev.topoxy.app.drawing.Drawing.Edge;
import dev.topoxy.app.drawing.Drawing.Frame;
import dev.topoxy.app.drawing.Drawing.Kind;
import dev.topoxy.app.drawing.Drawing.Shape;
import dev.topoxy.app.drawing.Drawing.Step;
import dev.topoxy.app.drawing.Point;
import dev.topoxy.app.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Converts drawings to JSON. */
final class DrawingJson {

    private DrawingJson() {}

    static Json.Members drawing(Drawing drawing) {
        return Json.object()
                .with("width", drawing.width())
                .with("height", drawing.height())
                .with("frames", drawing.frames().stream().map(DrawingJson::frame))
                .with("shapes", drawing.shapes().stream().map(DrawingJson::shape))
                .with(
                        "edges",
                        IntStream.range(0, drawing.edges().size())
                                .mapToObj(i -> edge("e" + i, drawing.edges().get(i))));
    }

    private static Json.Members frame(Frame frame) {
        return Json.object()
                .with("id", frame.id())
                .with("label", frame.label())
                .with("kind", frame.global() ? "global" : "subtopology")
                .withAll(area(frame.area()));
    }

    private static Json.Members shape(Shape shape) {
        Json.Members json = Json.object()
                .with("id", shape.id())
                .with("kind", GroupJson.word(shape.kind()))
                .with("frame", shape.frame());
        if (shape.kind() == Kind.STEPS) {
            json.with("steps", shape.steps().stream().map(DrawingJson::step));
        } else {
            json.with("name", shape.name())
                    .with("label", shape.label())
                    .with("role", shape.role().map(GroupJson::word));
        }
        return json.with("change", change(shape.mark())).withAll(area(shape.area()));
    }

    private static Json.Members step(Step step) {
        return Json.object()
                .with("id", step.name())
                .with("label", step.label())
                .with("icon", step.icon())
                .with("generated", step.generated())
                .with("change", change(step.mark()));
    }

    private static Json.Members edge(String id, Edge edge) {
        return Json.object()
                .with("id", id)
                .with("kind", edge.store() ? "store" : "record")
                .with("from", edge.from())
                .with("to", edge.to())
                .with("fromStep", edge.fromStep())
                .with("toStep", edge.toStep())
                .with("topic", edge.topic())
                .with("points", edge.points().stream().map(DrawingJson::point))
                .with("change", change(edge.mark()));
    }

    private static Optional<String> change(Mark mark) {
        return mark == Mark.NONE ? Optional.empty() : Optional.of(GroupJson.word(mark));
    }

    private static Json.Members area(Area area) {
        return Json.object()
                .with("x", area.x())
                .with("y", area.y())
                .with("width", area.width())
                .with("height", area.height());
    }

    private static List<Integer> point(Point point) {
        return List.of(point.x(), point.y());
    }
}
