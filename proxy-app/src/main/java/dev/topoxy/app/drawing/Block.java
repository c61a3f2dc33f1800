package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Element.Connection;
import dev.topoxy.app.drawing.Graph.Port;
import dev.topoxy.app.drawing.Graph.Side;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A group of elements in a topology diagram that the layout moves as one box. An element is a chain of topology nodes
 * (steps), a topic, a state store or an application.
 *
 * <p>Most blocks have one element, with its state stores to the right. The block of a join has two chains, called its
 * sides, with their state stores between them. A state store that several blocks use forms a separate block.
 */
final class Block {

    /** Distance between steps and the stores beside them. */
    private static final int STORE_DISTANCE = 32;

    private static final int STORE_GAP = 10;

    /** Height of the curved top and bottom of a store, where no line ends. */
    private static final int STORE_RIM = 12;

    private final int number;
    private final int frame;
    private final List<Element> sides;
    private final Map<Element, Area> areas = new LinkedHashMap<>();
    private final int width;
    private final int height;

    private Block(int number, List<Element> sides, List<Element> stores) {
        this.number = number;
        this.frame = sides.get(0).findFrame();
        this.sides = sides;
        int storesWidth = 0;
        for (Element store : stores) {
            storesWidth = Math.max(storesWidth, store.width());
        }
        placeSides(storesWidth + 2 * STORE_DISTANCE);
        placeStores(stores, sides.get(0).width() + STORE_DISTANCE, storesWidth);
        Area bounds = Area.around(areas.values());
        areas.replaceAll((element, area) -> area.moved(0, -bounds.y()));
        this.width = bounds.width();
        this.height = bounds.height();
    }

    /** Divides connected elements into blocks. */
    static List<Block> group(List<Element> elements) {
        Map<Element, List<Element>> joins = findJoins(elements);
        Map<List<Element>, List<Element>> storesBySides = new LinkedHashMap<>();
        for (Element element : elements) {
            List<Element> users = element.isStore() ? element.predecessors() : List.of();
            boolean attached = !users.isEmpty() && sides(users.get(0), joins).containsAll(users);
            List<Element> stores = storesBySides.computeIfAbsent(
                    sides(attached ? users.get(0) : element, joins), sides -> new ArrayList<>());
            if (attached) {
                stores.add(element);
            }
        }
        List<Block> blocks = new ArrayList<>();
        storesBySides.forEach((sides, stores) -> blocks.add(new Block(blocks.size(), sides, stores)));
        return blocks;
    }

    private static List<Element> sides(Element element, Map<Element, List<Element>> joins) {
        return joins.getOrDefault(element, List.of(element));
    }

    /** Returns both sides of each join, with either side as the key. */
    private static Map<Element, List<Element>> findJoins(List<Element> elements) {
        Map<Element, List<Element>> joins = new HashMap<>();
        for (Element element : elements) {
            List<Element> users = element.isStore() ? element.predecessors() : List.of();
            if (users.size() == 2
                    && users.stream().noneMatch(joins::containsKey)
                    && isJoin(users.get(0), users.get(1))) {
                users.forEach(side -> joins.put(side, users));
            }
        }
        return joins;
    }

    /**
     * Returns whether two chains that share a state store are the sides of a join: both lead to the same next step, or
     * one of them only fills a table. In both cases, the chains can be drawn side by side.
     */
    private static boolean isJoin(Element one, Element other) {
        List<Element> next = one.successors();
        return (next.size() == 1 && next.equals(other.successors())) || isTable(one) || isTable(other);
    }

    private static boolean isTable(Element chain) {
        return chain.successors().isEmpty()
                && chain.predecessors().stream()
                        .allMatch(input -> input.isTopic() && input.incoming().isEmpty());
    }

    /**
     * Places the sides next to each other and aligns their bottoms, because the join steps are at the bottom of each
     * chain.
     */
    private void placeSides(int distance) {
        int x = 0;
        for (Element side : sides) {
            areas.put(side, new Area(x, -side.height(), side.width(), side.height()));
            x += side.width() + distance;
        }
    }

    /** Stacks the stores in a column, as close as possible to the steps that use them. */
    private void placeStores(List<Element> stores, int x, int columnWidth) {
        stores.sort(Comparator.comparingInt(this::preferredY));
        int nextY = Integer.MIN_VALUE;
        long displacement = 0;
        for (Element store : stores) {
            int y = Math.max(nextY, preferredY(store));
            areas.put(store, new Area(x, y, columnWidth, store.height()));
            displacement += y - preferredY(store);
            nextY = y + store.height() + STORE_GAP;
        }
        for (Element store : stores) {
            areas.put(store, area(store).moved(0, (int) (-displacement / stores.size())));
        }
    }

    private int preferredY(Element store) {
        double steps =
                store.incoming().stream().mapToInt(this::startY).average().orElseThrow();
        return (int) steps - store.height() / 2;
    }

    private int startY(Connection connection) {
        return area(connection.from()).y() + connection.start().y();
    }

    /** Returns the number of this block's box in the graph. */
    int number() {
        return number;
    }

    int frame() {
        return frame;
    }

    Set<Element> elements() {
        return areas.keySet();
    }

    /** Returns the area of an element, relative to the block. */
    Area area(Element element) {
        return Objects.requireNonNull(areas.get(element));
    }

    /**
     * Returns the box for the layout. A source goes to the top of its subtopology's frame, unless it reads a topic that
     * is drawn inside that frame.
     */
    Graph.Box box(boolean hasInputInFrame) {
        boolean source = sides.get(0).first().kind() == Diagram.Kind.SOURCE;
        return new Graph.Box(frame, width, height, source && !hasInputInFrame);
    }

    /** Returns where a connection from another block enters this one. */
    Port entry(Connection connection) {
        return new Port(number, Side.TOP, area(connection.to()).middleX());
    }

    /** Returns where a connection to another block leaves this one. Lines to stores leave on a side that is free. */
    Port exit(Connection connection) {
        Area from = area(connection.from());
        if (!connection.to().isStore()) {
            return new Port(number, Side.BOTTOM, from.middleX());
        }
        Side outside = from.x() == 0 ? Side.LEFT : Side.RIGHT;
        return new Port(number, areas.size() == 1 ? Side.LEFT_OR_RIGHT : outside, startY(connection));
    }

    /** Returns the route from a step to a store of this block, relative to the block. */
    List<Point> route(Connection connection) {
        Area steps = area(connection.from());
        Area store = area(connection.to());
        boolean rightwards = steps.x() < store.x();
        Point start = new Point(rightwards ? steps.right() : steps.x(), startY(connection));
        int endX = rightwards ? store.x() : store.right();
        if (start.y() >= store.y() + STORE_RIM && start.y() <= store.bottom() - STORE_RIM) {
            return List.of(start, new Point(endX, start.y()));
        }
        // The lines of adjacent steps turn at different places, so that they do not overlap.
        int lastSegment = 9 + connection.start().index() % 3 * 7;
        int turnX = rightwards ? endX - lastSegment : endX + lastSegment;
        int endY = store.y() + store.height() / 2;
        return List.of(start, new Point(turnX, start.y()), new Point(turnX, endY), new Point(endX, endY));
    }
}
