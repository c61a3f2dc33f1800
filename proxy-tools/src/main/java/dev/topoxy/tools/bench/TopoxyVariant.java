package dev.topoxy.tools.bench;

import dev.topoxy.app.testkit.FreePorts;
import dev.topoxy.testkit.process.Workspace;
import dev.topoxy.testkit.proxy.ImageRuntime;
import dev.topoxy.testkit.proxy.ProxyProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A way to run Topoxy. It runs as in the container image; see {@link ImageRuntime}.
 *
 * @param clientTls whether clients use TLS in the workloads that have it
 */
record TopoxyVariant(String name, Path distribution, String profile, boolean monitoring, boolean clientTls) {

    static List<TopoxyVariant> all(Optional<Path> baseline) {
        Path built = built();
        List<TopoxyVariant> all = new ArrayList<>();
        for (String profile : TopoxyRoute.PROFILES) {
            all.add(new TopoxyVariant(profile, built, profile, true, true));
            baseline.ifPresent(other -> all.add(new TopoxyVariant("baseline " + profile, other, profile, true, true)));
        }
        String sidecar = TopoxyRoute.SIDECAR;
        String off = sidecar + TopoxyRoute.MONITORING_OFF;
        all.add(new TopoxyVariant(off, built, sidecar, false, true));
        baseline.ifPresent(other -> all.add(new TopoxyVariant("baseline " + off, other, sidecar, false, true)));
        all.add(new TopoxyVariant(sidecar + " without client TLS", built, sidecar, true, false));
        return all;
    }

    /** Returns the distribution of this build. */
    static Path built() {
        return Workspace.distribution();
    }

    String fileName() {
        return "topoxy-" + name.replaceAll("\\W+", "-");
    }

    /** Starts it with default settings, without TLS. */
    TopoxyRoute inFrontOf(String broker, Path directory) {
        String listen = "127.0.0.1:" + FreePorts.consecutive(ProxyProcess.PORTS);
        List<String> args =
                new ArrayList<>(List.of("--profile", profile, "--bootstrap-servers", broker, "--listen", listen));
        if (!monitoring) {
            args.add("--monitor-applications=false");
        }
        return launch(args, Map.of(), listen, directory);
    }

    TopoxyRoute start(Path config, String listen, Path directory) {
        return start(config, Map.of(), listen, directory);
    }

    TopoxyRoute start(Path config, Map<String, String> environment, String listen, Path directory) {
        return launch(List.of("--profile", profile, "--config", config.toString()), environment, listen, directory);
    }

    private TopoxyRoute launch(List<String> args, Map<String, String> environment, String listen, Path directory) {
        Path log = directory.resolve(fileName() + ".log");
        return new TopoxyRoute(name, ImageRuntime.start(distribution, args, environment, listen, log));
    }
}
