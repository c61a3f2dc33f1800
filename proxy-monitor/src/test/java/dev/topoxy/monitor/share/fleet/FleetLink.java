package dev.topoxy.monitor.share.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.LongSupplier;

/** Carries summaries between proxies without a topic, for the tests of other packages. */
public final class FleetLink {

    private FleetLink() {}

    public static void send(FleetExchange sender, List<FleetExchange> receivers) {
        try {
            sender.sendRound((group, message) -> {
                receivers.forEach(receiver -> receiver.receive(group, message));
                return true;
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Tells a proxy that the summaries of the others no longer arrive. */
    public static void cutOff(Fleet fleet, LongSupplier nanoTime) {
        SummaryCoverage coverage = new SummaryCoverage(Mode.GATEWAY, fleet.interval(), nanoTime);
        coverage.cutOff("This proxy is cut off from the others.");
        fleet.readWith(coverage);
    }
}
