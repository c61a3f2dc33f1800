package dev.topoxy.it.records;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.proxy.CheckedProxy;
import dev.topoxy.testkit.proxy.ProxyProcess;
import dev.topoxy.testkit.proxy.ProxyUnderTest;
import dev.topoxy.testkit.proxy.Scrape;
import java.io.IOException;

/** A proxy process, and the address of its metrics. */
record RepairingProxy(CheckedProxy process, String admin) implements ProxyUnderTest {

    static final String OFF = "streams.repairs: false";

    /** Starts a proxy with further settings of its cluster, each a line of YAML. */
    static RepairingProxy start(String brokers, String name, String... settings) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        String admin = "127.0.0.1:" + FreePorts.consecutive(1);
        String yaml = """
                admin: {listen: "%s"}
                clusters:
                  - bootstrap.servers: %s
                    listen: %s
                    %s
                """.formatted(admin, brokers, listen, String.join("\n    ", settings));
        return new RepairingProxy(CheckedProxy.withConfig(yaml, listen, name), admin);
    }

    double repairs(String kind) throws IOException, InterruptedException {
        return Scrape.of(admin).sum("topoxy_streams_repairs_total", "repair=\"" + kind + "\"");
    }

    @Override
    public String bootstrap() {
        return process.bootstrap();
    }

    @Override
    public void close() {
        process.close();
    }
}
