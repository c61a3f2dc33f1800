package dev.topoxy.filters.monitor.share.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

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
}
