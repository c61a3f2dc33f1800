package dev.topoxy.app.drawing;

import dev.topoxy.app.drawing.Diagram.Kind;
import dev.topoxy.app.drawing.Diagram.Line;
import dev.topoxy.app.drawing.Diagram.Shape;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Divides the steps of a diagram into chains, each of which is drawn as one box. Steps are the source, processor and
 * sink nodes of a topology. Two steps are chained if the first has no other successor and the second has no other
 * predecessor.
 */
final class StepChains {

    private static final int NONE = -1;

    private StepChains() {}

    /** Returns the numbers of the steps of each chain. */
    static List<List<Integer>> of(List<Shape> shapes, List<Line> lines) {
        int[] next = new int[shapes.size()];
        int[] successors = new int[shapes.size()];
        int[] predecessors = new int[shapes.size()];
        Arrays.fill(next, NONE);
        for (Line line : lines) {
            if (shapes.get(line.from()).kind().isStep()
                    && shapes.get(line.to()).kind().isStep()) {
                next[line.from()] = line.to();
                successors[line.from()]++;
                predecessors[line.to()]++;
            }
        }
        boolean[] first = new boolean[shapes.size()];
        Arrays.fill(first, true);
        for (int i = 0; i < next.length; i++) {
            boolean chained = successors[i] == 1
                    && predecessors[next[i]] == 1
                    && shapes.get(i).kind() != Kind.SINK
                    && shapes.get(next[i]).kind() != Kind.SOURCE;
            if (chained) {
                first[next[i]] = false;
            } else {
                next[i] = NONE;
            }
        }
        List<List<Integer>> chains = new ArrayList<>();
        boolean[] done = new boolean[shapes.size()];
        for (boolean loops : new boolean[] {false, true}) {
            for (int i = 0; i < next.length; i++) {
                if (shapes.get(i).kind().isStep() && !done[i] && (first[i] || loops)) {
                    List<Integer> chain = new ArrayList<>();
                    for (int step = i; step != NONE && !done[step]; step = next[step]) {
                        done[step] = true;
                        chain.add(step);
                    }
                    chains.add(chain);
                }
            }
        }
        return chains;
    }
}
