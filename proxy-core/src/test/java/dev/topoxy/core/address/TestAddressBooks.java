package dev.topoxy.core.address;

import java.util.List;
import java.util.function.LongSupplier;

/** Creates address books for the tests of other packages. */
public final class TestAddressBooks {

    private TestAddressBooks() {}

    /** Returns a book with automatic ports, which follow the bootstrap port. */
    public static AddressBook withClock(List<HostPort> bootstrapServers, int bootstrapPort, LongSupplier nanoClock) {
        var ports = new BrokerAddressing.AtPorts(new NodePorts.Automatic(bootstrapPort), "proxy", 0);
        return new AddressBook("simulated", bootstrapServers, ports, nanoClock);
    }
}
