package dev.topoxy.core.testkit;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import java.util.TreeSet;

/** Chooses positions at which a fuzz test splits a stream of bytes. */
public final class SplitPositions {

    private static final int MAX_CUTS = 12;

    private SplitPositions() {}

    /**
     * Returns ascending positions in a stream that ends with all remaining bytes of {@code data}.
     *
     * @param before number of bytes in the stream before the remaining ones
     * @param first smallest allowed position, at least 1
     */
    public static int[] cuts(FuzzedDataProvider data, int before, int first) {
        TreeSet<Integer> cuts = new TreeSet<>();
        int count = data.consumeInt(0, MAX_CUTS);
        for (int i = 0; i < count; i++) {
            cuts.add(data.consumeInt(first, Math.max(first, before + data.remainingBytes())));
        }
        return cuts.headSet(before + data.remainingBytes()).stream()
                .mapToInt(Integer::intValue)
                .toArray();
    }
}
