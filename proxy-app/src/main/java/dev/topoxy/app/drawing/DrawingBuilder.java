package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Line;
import dev.topoxy.app.drawing.Diagram.Mark;
import dev.topoxy.app.drawing.Diagram.Shape;
import dev.topoxy.app.drawing.Drawing.Edge;
import dev.topoxy.app.drawing.Drawing.Role;
import dev.topoxy.app.drawing.Drawing.Step;
import dev.topoxy.app.drawing.Graph.Box;
import dev.topoxy.app.drawing.Graph.Exit;
import dev.topoxy.app.drawing.Graph.Link;
import dev.topoxy.app.drawing.Graph.Text;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Converts a diagram to a drawing. Decides which shapes are drawn together, and how much space the page needs for
 * them. A {@link GraphLayout} then finds their positions.
 */
final class DrawingBuilder {

    private static final int ROW_HEIGHT = 22;
    private static final int ROWS_PADDING = 4;
    private static final int STORE_HEIGHT = 46;

    /** Height of a store whose name has two lines. */
    private static final int LONG_STORE_HEIGHT = 59;

    private static final int TOPIC_HEIGHT = 40;
    private static final int APPLICATION_HEIGHT = 44;

    /** Distance between steps and the stores beside them. */
    private static final int STORE_DISTANCE = 32;

    private static final int STORE_GAP = 10;

    /** Heap sizes of a shape and a line during the conversion. */
    private static final int SHAPE_BYTES = 500;

    private static final int LINE_BYTES = 400;

    private static final int NONE = -1;

    private final Diagram diagram;
    private final String applicationId;
    private final List<Shape> shapes;
    private final List<Line> lines;

    /** The frame of each shape of the diagram. */
    private final int[] frames;

    /** The element that shows each shape of the diagram, and the row of each step within its element. */
    private final int[] elements;

    private final int[] rows;

    private final List<Element> drawn = new ArrayList<>();
    private final List<Box> boxes = new ArrayList<>();
    private final Set<String> ids = new HashSet<>();

    /** A shape of the drawing, which shows one or more shapes of the diagram. */
    private static final class Element {
        private final List<Integer> shapes;
        private final int width;
        private final int height;

        /** The box that contains the element, and the position of the element within it. */
        private int box = NONE;

        private int x;
        private int y;

        Element(List<Integer> shapes, int width, int height) {
            this.shapes = shapes;
            this.width = width;
            this.height = height;
        }
    }

    DrawingBuilder(Diagram diagram, String applicationId) {
        this.diagram = diagram;
        this.applicationId = applicationId;
        this.shapes = diagram.shapes();
        this.lines = diagram.lines();
        this.frames = new int[shapes.size()];
        this.elements = new int[shapes.size()];
        this.rows = new int[shapes.size()];
    }

    Drawing build(LongConsumer memory, LongConsumer layoutMemory) {
        memory.accept((long) SHAPE_BYTES * shapes.size() + (long) LINE_BYTES * lines.size());
        findFrames();
        for (List<Integer> chain : StepChains.of(shapes, lines)) {
            for (int row = 0; row < chain.size(); row++) {
                rows[chain.get(row)] = row;
            }
            add(chain, stepsWidth(chain), 2 * ROWS_PADDING + ROW_HEIGHT * chain.size());
        }
        for (int i = 0; i < shapes.size(); i++) {
            if (!shapes.get(i).kind().isStep()) {
                addSingle(i);
            }
        }
        addBoxes();
        List<Integer> linked = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (start(i).box != end(i).box) {
                linked.add(i);
            }
        }
        return drawing(GraphLayout.of(new Graph(diagram.frames().size(), boxes, links(linked)), layoutMemory), linked);
    }

    private Element start(int line) {
        return drawn.get(elements[lines.get(line).from()]);
    }

    private Element end(int line) {
        return drawn.get(elements[lines.get(line).to()]);
    }

    /** Finds the frame of each shape. A topic that only one frame reads and writes is drawn inside that frame. */
    private void findFrames() {
        Set<Integer> read = new HashSet<>();
        Set<Integer> written = new HashSet<>();
        int[] users = new int[shapes.size()];
        BitSet shared = new BitSet();
        for (int i = 0; i < frames.length; i++) {
            frames[i] = shapes.get(i).frame().orElse(Graph.NO_FRAME);
            users[i] = NONE;
        }
        for (Line line : lines) {
            boolean reads = frames[line.from()] == Graph.NO_FRAME;
            int topic = reads ? line.from() : line.to();
            int user = frames[reads ? line.to() : line.from()];
            if (frames[topic] == Graph.NO_FRAME) {
                (reads ? read : written).add(topic);
                shared.set(
                        topic,
                        shared.get(topic) || user == Graph.NO_FRAME || (users[topic] != NONE && users[topic] != user));
                users[topic] = user;
            }
        }
        read.retainAll(written);
        read.removeIf(shared::get);
        read.forEach(topic -> frames[topic] = users[topic]);
    }

    private void add(List<Integer> members, int width, int height) {
        members.forEach(member -> elements[member] = drawn.size());
        drawn.add(new Element(members, even(width), height));
    }

    /** Rounds up to an even number, so that the middle is at a whole pixel. */
    private static int even(int width) {
        return width + width % 2;
    }

    /** Returns the width of a list of steps. Sources and sinks have space for a latency. */
    private int stepsWidth(List<Integer> steps) {
        int width = 100;
        for (int number : steps) {
            Shape step = shapes.get(number);
            int latency = step.kind() == Kind.PROCESSOR ? 14 : 56;
            width = Math.max(width, 29 + Label.width(ShortNames.step(step).label()) + latency);
        }
        return width;
    }

    /** Adds the element of a shape that is drawn alone, with space for a second line and small bars. */
    private void addSingle(int number) {
        Shape shape = shapes.get(number);
        int name = Label.width(label(shape));
        switch (shape.kind()) {
            case STORE -> {
                boolean twoLines = name > 120;
                add(
                        List.of(number),
                        Math.max(116, 24 + (twoLines ? name * 2 / 3 : name)),
                        twoLines ? LONG_STORE_HEIGHT : STORE_HEIGHT);
            }
            case TOPIC -> add(List.of(number), Math.max(name, 84) + 78, TOPIC_HEIGHT);
            case REPARTITION_TOPIC -> add(List.of(number), Math.max(name + 16, 84) + 78, TOPIC_HEIGHT);
            case APPLICATION -> add(List.of(number), Math.max(name, 120) + 60, APPLICATION_HEIGHT);
            default -> add(List.of(number), 150, 2 * ROWS_PADDING + 2 * ROW_HEIGHT);
        }
    }

    private String label(Shape shape) {
        return switch (shape.kind()) {
            case STORE -> ShortNames.store(shape.name());
            case REPARTITION_TOPIC -> ShortNames.internalTopic(shape.name(), applicationId);
            case UNKNOWN_STEPS -> "";
            default -> Label.shorten(shape.name());
        };
    }

    /** Creates the boxes for the layout. A store that only one element uses is in the same box, at the right side. */
    private void addBoxes() {
        int[] users = new int[drawn.size()];
        BitSet shared = new BitSet();
        for (Line line : lines) {
            if (shapes.get(line.to()).kind() == Kind.STORE) {
                int store = elements[line.to()];
                int user = elements[line.from()] + 1;
                shared.set(store, shared.get(store) || (users[store] != 0 && users[store] != user));
                users[store] = user;
            }
        }
        List<List<Integer>> beside = new ArrayList<>();
        drawn.forEach(element -> beside.add(new ArrayList<>(1)));
        for (Line line : lines) {
            int store = elements[line.to()];
            if (shapes.get(line.to()).kind() == Kind.STORE && !shared.get(store)) {
                List<Integer> stores = beside.get(elements[line.from()]);
                if (!stores.contains(store)) {
                    stores.add(store);
                    drawn.get(store).y = Math.max(0, rowY(line.from()) - STORE_HEIGHT / 2);
                }
            }
        }
        BitSet starts = starts();
        for (int i = 0; i < drawn.size(); i++) {
            if (users[i] == 0 || shared.get(i)) {
                addBox(drawn.get(i), beside.get(i).stream().map(drawn::get).toList(), starts);
            }
        }
    }

    private void addBox(Element element, List<Element> stores, BitSet starts) {
        int width = element.width;
        int height = element.height;
        int nextY = 0;
        for (Element store : stores) {
            store.box = boxes.size();
            store.x = element.width + STORE_DISTANCE;
            store.y = Math.max(nextY, store.y);
            nextY = store.y + store.height + STORE_GAP;
            width = Math.max(width, store.x + store.width);
            height = Math.max(height, store.y + store.height);
        }
        element.box = boxes.size();
        int first = element.shapes.get(0);
        boxes.add(new Box(frames[first], width, height, element.width / 2, starts.get(first)));
    }

    /** Finds the sources that only read topics outside their frames. */
    private BitSet starts() {
        BitSet starts = new BitSet();
        for (int i = 0; i < shapes.size(); i++) {
            starts.set(i, shapes.get(i).kind() == Kind.SOURCE);
        }
        for (Line line : lines) {
            if (frames[line.from()] == frames[line.to()]) {
                starts.clear(line.to());
            }
        }
        return starts;
    }

    /** Returns the vertical middle of a step, relative to the top of its element. */
    private int rowY(int step) {
        return ROWS_PADDING + ROW_HEIGHT * rows[step] + ROW_HEIGHT / 2;
    }

    private List<Link> links(List<Integer> linked) {
        BitSet upwards = upwards(linked);
        Set<Integer> read = new HashSet<>();
        Set<Integer> written = new HashSet<>();
        List<Link> links = new ArrayList<>();
        for (int i = 0; i < linked.size(); i++) {
            Line line = lines.get(linked.get(i));
            Exit exit = Exit.BOTTOM;
            if (isStore(line.to())) {
                // At the right side, there may be other stores.
                exit = start(linked.get(i)).width
                                < boxes.get(start(linked.get(i)).box).width()
                        ? Exit.LEFT
                        : Exit.RIGHT;
            }
            Text text = Text.NONE;
            if (isTopic(line.from()) && read.add(line.from())) {
                text = Text.START;
            } else if (isTopic(line.to()) && written.add(line.to())) {
                text = Text.END;
            }
            links.add(new Link(
                    start(linked.get(i)).box,
                    end(linked.get(i)).box,
                    exit,
                    rowY(line.from()),
                    0,
                    upwards.get(i),
                    text));
        }
        return links;
    }

    private boolean isTopic(int shape) {
        return shapes.get(shape).kind().isTopic();
    }

    /**
     * Finds the links that lead upwards because they close a loop. Loops lead through topics. A topic is always above
     * its readers, so it is the link from its writer that leads upwards. Links to internal topics are added first, so
     * these topics are below their writers if possible.
     */
    private BitSet upwards(List<Integer> linked) {
        Loops loops = new Loops(diagram.frames().size() + 2 * boxes.size());
        List<Integer> toTopics = new ArrayList<>();
        for (int i = 0; i < linked.size(); i++) {
            if (isTopic(lines.get(linked.get(i)).to())) {
                toTopics.add(i);
            } else {
                loops.add(node(linked.get(i), true), node(linked.get(i), false));
            }
        }
        toTopics.sort(Comparator.comparing(
                i -> shapes.get(lines.get(linked.get(i)).to()).kind() != Kind.REPARTITION_TOPIC));
        BitSet upwards = new BitSet();
        for (int i : toTopics) {
            upwards.set(i, loops.closedBy(node(linked.get(i), true), node(linked.get(i), false)));
        }
        return upwards;
    }

    /** Returns the node for one end of a line: a box for lines within a frame, and the whole frame for other lines. */
    private int node(int line, boolean start) {
        int from = start(line).box;
        int to = end(line).box;
        int box = start ? from : to;
        int frame = boxes.get(box).frame();
        int frameCount = diagram.frames().size();
        if (frame == Graph.NO_FRAME) {
            return frameCount + box;
        }
        return boxes.get(from).frame() == boxes.get(to).frame() ? frameCount + boxes.size() + box : frame;
    }

    private Drawing drawing(Layout layout, List<Integer> linked) {
        List<Drawing.Frame> drawnFrames = new ArrayList<>();
        for (int i = 0; i < diagram.frames().size(); i++) {
            Diagram.Frame frame = diagram.frames().get(i);
            drawnFrames.add(new Drawing.Frame(
                    frame.id(),
                    Label.shorten(frame.title()),
                    frame.global(),
                    layout.frames().get(i)));
        }
        List<Drawing.Shape> drawnShapes = new ArrayList<>();
        for (Element element : drawn) {
            Area box = layout.boxes().get(element.box);
            drawnShapes.add(
                    shape(element, new Area(box.x() + element.x, box.y() + element.y, element.width, element.height)));
        }
        List<Edge> edges = new ArrayList<>();
        for (int i = 0; i < linked.size(); i++) {
            Line line = lines.get(linked.get(i));
            List<Point> points = new ArrayList<>(layout.links().get(i));
            if (!isStore(line.to())) {
                // Stores beside the steps may end further down than the steps.
                points.set(
                        0,
                        new Point(
                                points.get(0).x(),
                                drawnShapes.get(elements[line.from()]).area().bottom()));
            }
            edges.add(edge(line, points, drawnShapes));
        }
        for (Line line : lines) {
            if (isStore(line.to()) && drawn.get(elements[line.from()]).box == drawn.get(elements[line.to()]).box) {
                edges.add(edge(line, toStoreBeside(line, drawnShapes), drawnShapes));
            }
        }
        return new Drawing(layout.width(), layout.height(), drawnFrames, drawnShapes, edges);
    }

    private boolean isStore(int shape) {
        return shapes.get(shape).kind() == Kind.STORE;
    }

    private List<Point> toStoreBeside(Line line, List<Drawing.Shape> drawnShapes) {
        Area steps = drawnShapes.get(elements[line.from()]).area();
        Area store = drawnShapes.get(elements[line.to()]).area();
        Point start = new Point(steps.right(), steps.y() + rowY(line.from()));
        Point end = new Point(store.x(), Math.max(store.y() + 12, Math.min(start.y(), store.bottom() - 12)));
        if (start.y() == end.y()) {
            return List.of(start, end);
        }
        // Lower lines turn earlier, so that they do not cross the upper ones.
        int turn = store.x() - 8 - rows[line.from()] % 4 * 5;
        return List.of(start, new Point(turn, start.y()), new Point(turn, end.y()), end);
    }

    private Drawing.Shape shape(Element element, Area area) {
        int number = element.shapes.get(0);
        Shape first = shapes.get(number);
        Optional<String> frame = frames[number] == Graph.NO_FRAME
                ? Optional.empty()
                : Optional.of(diagram.frames().get(frames[number]).id());
        if (first.kind().isStep() || first.kind() == Kind.UNKNOWN_STEPS) {
            List<Step> steps = first.kind().isStep()
                    ? element.shapes.stream()
                            .map(shapes::get)
                            .map(ShortNames::step)
                            .toList()
                    : List.of();
            return new Drawing.Shape(
                    id("b", first.name()), Drawing.Kind.STEPS, frame, "", "", Optional.empty(), steps, Mark.NONE, area);
        }
        Drawing.Kind kind =
                isTopic(number) ? Drawing.Kind.TOPIC : isStore(number) ? Drawing.Kind.STORE : Drawing.Kind.APPLICATION;
        return new Drawing.Shape(
                id(isTopic(number) ? "t" : isStore(number) ? "s" : "a", first.name()),
                kind,
                frame,
                first.name(),
                label(first),
                isTopic(number) ? Optional.of(role(number)) : Optional.empty(),
                List.of(),
                first.mark(),
                area);
    }

    private Role role(int topic) {
        if (shapes.get(topic).kind() == Kind.REPARTITION_TOPIC) {
            return Role.INTERNAL;
        }
        return lines.stream().anyMatch(line -> line.from() == topic) ? Role.INPUT : Role.OUTPUT;
    }

    /** Returns an id that stays the same if other parts of the topology change. */
    private String id(String kind, String name) {
        String id = kind + ":" + name;
        for (int i = 2; !ids.add(id); i++) {
            id = kind + i + ":" + name;
        }
        return id;
    }

    private Edge edge(Line line, List<Point> points, List<Drawing.Shape> drawnShapes) {
        Shape from = shapes.get(line.from());
        Shape to = shapes.get(line.to());
        Optional<String> topic = isTopic(line.from())
                ? Optional.of(from.name())
                : isTopic(line.to()) ? Optional.of(to.name()) : Optional.empty();
        return new Edge(
                drawnShapes.get(elements[line.from()]).id(),
                drawnShapes.get(elements[line.to()]).id(),
                to.kind() == Kind.STORE,
                from.kind().isStep() ? Optional.of(from.name()) : Optional.empty(),
                to.kind().isStep() ? Optional.of(to.name()) : Optional.empty(),
                topic,
                points,
                line.mark());
    }
}
