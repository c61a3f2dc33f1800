package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Element.Connection;
import dev.topoxy.app.drawing.Graph.Box;
import dev.topoxy.app.drawing.Graph.Link;
import dev.topoxy.app.drawing.Graph.Text;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Computes the position of each element of a topology diagram, and the route of each connection. Elements that belong
 * together, such as a processor and its state stores, are first grouped into a {@code Block}. The layout then treats
 * each block as one box.
 */
final class Placement {

    private final int frames;
    private final List<Block> blocks;
    private final Map<Element, Block> blockOfElement = new HashMap<>();

    /** The connections between different blocks, in the order of the graph's links. */
    private final List<Connection> linked = new ArrayList<>();

    private final IdentityHashMap<Connection, Integer> linkNumbers = new IdentityHashMap<>();
    private final Layout layout;

    /** Computes the layout. For {@code maxNodes}, see {@link Drawing#of}. */
    Placement(int frames, List<Element> elements, List<Connection> connections, int maxNodes) {
        this.frames = frames;
        this.blocks = Block.group(elements);
        for (Block block : blocks) {
            block.elements().forEach(element -> blockOfElement.put(element, block));
        }
        for (Connection connection : connections) {
            if (!block(connection.from()).equals(block(connection.to()))) {
                linkNumbers.put(connection, linked.size());
                linked.add(connection);
            }
        }
        this.layout = GraphLayout.of(new Graph(frames, boxes(), links()), maxNodes);
    }

    Layout layout() {
        return layout;
    }

    int frame(Element element) {
        return block(element).frame();
    }

    Area area(Element element) {
        Area box = box(element);
        return block(element).area(element).moved(box.x(), box.y());
    }

    List<Point> route(Connection connection) {
        Element from = connection.from();
        Integer link = linkNumbers.get(connection);
        if (link == null) {
            return Point.moved(
                    block(from).route(connection), box(from).x(), box(from).y());
        }
        List<Point> points = new ArrayList<>(layout.links().get(link));
        if (!connection.to().isStore()) {
            // Links end at the borders of blocks, which can be taller than their steps.
            int last = points.size() - 1;
            points.set(0, new Point(points.get(0).x(), area(from).bottom()));
            points.set(
                    last, new Point(points.get(last).x(), area(connection.to()).y()));
        }
        return points;
    }

    private Block block(Element element) {
        return Objects.requireNonNull(blockOfElement.get(element));
    }

    private Area box(Element element) {
        return layout.boxes().get(block(element).number());
    }

    private boolean staysInFrame(Connection connection) {
        return frame(connection.from()) == frame(connection.to());
    }

    private List<Box> boxes() {
        BitSet hasInputInFrame = new BitSet();
        for (Connection connection : linked) {
            if (staysInFrame(connection)) {
                hasInputInFrame.set(block(connection.to()).number());
            }
        }
        return blocks.stream()
                .map(block -> block.box(hasInputInFrame.get(block.number())))
                .toList();
    }

    /**
     * Creates the links. The first link from each topic and the first link to it reserve space for a label with the
     * record rate.
     */
    private List<Link> links() {
        Set<Connection> upwards = findUpwards();
        Set<Element> read = new HashSet<>();
        Set<Element> written = new HashSet<>();
        List<Link> links = new ArrayList<>();
        for (Connection connection : linked) {
            Element from = connection.from();
            Element to = connection.to();
            Text text = Text.NONE;
            if (from.isTopic() && read.add(from)) {
                text = Text.START;
            } else if (to.isTopic() && written.add(to)) {
                text = Text.END;
            }
            links.add(new Link(
                    block(from).exit(connection), block(to).entry(connection), upwards.contains(connection), text));
        }
        return links;
    }

    /**
     * Finds the connections that lead upwards because they close a loop. Every loop passes through a topic. A topic is
     * always drawn above its readers, so in a loop, it is the connection from the topic's writer that leads upwards.
     * Connections to repartition topics are considered first, so that these topics stay below their writers if
     * possible.
     */
    private Set<Connection> findUpwards() {
        LoopDetector loops = new LoopDetector(frames + blocks.size());
        List<Connection> writes = new ArrayList<>();
        for (Connection connection : linked) {
            if (connection.to().isTopic()) {
                writes.add(connection);
            } else {
                loops.add(node(connection, connection.from()), node(connection, connection.to()));
            }
        }
        writes.sort(Comparator.comparing(write -> write.to().first().kind() != Kind.REPARTITION_TOPIC));
        Set<Connection> upwards = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Connection write : writes) {
            if (loops.closedBy(node(write, write.from()), node(write, write.to()))) {
                upwards.add(write);
            }
        }
        return upwards;
    }

    /**
     * Returns the loop detector's node for one end of a connection. The node stands for the end's block, or for its
     * whole frame if the connection crosses the frame's border.
     */
    private int node(Connection connection, Element end) {
        Block block = block(end);
        return block.frame() == Graph.NO_FRAME || staysInFrame(connection) ? frames + block.number() : block.frame();
    }
}
