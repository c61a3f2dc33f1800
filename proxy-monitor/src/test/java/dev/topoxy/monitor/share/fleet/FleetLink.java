package dev.topoxy.monitor.share.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Carries summaries between proxies without a topic, for the tests of other packages. */
public final class FleetLink {

    private FleetLink() {}

    public static void send(FleetExchange sender, List<FleetExchange> receivers) {
        sendLater(sender, receivers).run();
    }

    /** Sends a round of summaries, which arrive when you run the result. */
    public static Runnable sendLater(FleetExchange sender, List<FleetExchange> receivers) {
        List<Runnable> deliveries = new ArrayList<>();
        try {
            sender.sendRound((group, message) ->
                    deliveries.add(() -> receivers.forEach(receiver -> receiver.receive(group, message))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return () -> deliveries.forEach(Runnable::run);
    }

    /** Tells a proxy that the summaries of the others no longer arrive. */
    public static void cutOff(Fleet fleet, LongSupplier nanoTime) {
        SummaryCoverage coverage = new SummaryCoverage(Mode.GATEWAY, fleet.interval(), nanoTime);
        coverage.cutOff("This proxy is cut off from the others.");
        fleet.readWith(coverage);
    }
}
