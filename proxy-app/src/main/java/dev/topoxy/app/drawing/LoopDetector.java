package dev.topoxy.app.drawing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;

/**
 * Detects the links that would close a cycle while the graph of a topology diagram is built. The layout draws these
 * links upwards, and the other links form an acyclic graph.
 */
final class LoopDetector {

    private final List<List<Integer>> next = new ArrayList<>();

    /** Creates a graph without links. */
    LoopDetector(int nodes) {
        for (int i = 0; i < nodes; i++) {
            next.add(new ArrayList<>(1));
        }
    }

    void add(int from, int to) {
        next.get(from).add(to);
    }

    /** Returns true if a link would close a cycle. Otherwise, adds the link and returns false. */
    boolean closedBy(int from, int to) {
        BitSet seen = new BitSet();
        Deque<Integer> open = new ArrayDeque<>(List.of(to));
        while (!open.isEmpty()) {
            int node = open.pop();
            if (node == from) {
                return true;
            }
            if (!seen.get(node)) {
                seen.set(node);
                open.addAll(next.get(node));
            }
        }
        add(from, to);
        return false;
    }
}
