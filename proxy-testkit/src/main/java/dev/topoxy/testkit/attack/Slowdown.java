package dev.topoxy.testkit.attack;

import java.util.Locale;

/**
 * The effect of attacks on one kind of normal client.
 *
 * @param quiet its latencies before and after the attacks
 * @param attacked its latencies during the attacks
 */
public record Slowdown(String client, Latencies quiet, Latencies attacked) {

    /** Returns whether the median and the 99th percentile are both known and grew by at most this factor. */
    public boolean isWithin(double factor) {
        return attacked.medianMs() <= factor * quiet.medianMs() && attacked.p99Ms() <= factor * quiet.p99Ms();
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%-18s median %s, 99%% %s",
                client,
                change(quiet.medianMs(), attacked.medianMs()),
                change(quiet.p99Ms(), attacked.p99Ms()));
    }

    private static String change(double fromMs, double toMs) {
        return String.format(Locale.ROOT, "%6.1f -> %6.1f ms (%4.2f)", fromMs, toMs, toMs / fromMs);
    }
}
