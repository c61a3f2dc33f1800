package dev.topoxy.app.cli;

import dev.topoxy.app.config.ConfigLoader;
import dev.topoxy.app.config.InvalidConfigException;
import dev.topoxy.app.config.ProxyConfig;
import dev.topoxy.app.config.cluster.ClusterConfig;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/**
 * The command {@code topoxy doctor}: prints which features of Topoxy will work with a cluster, and how to fix the
 * features that will not. It takes the same configuration options as the proxy.
 */
final class DoctorCommand extends Command {

    DoctorCommand() {
        super("doctor", "Check what will work with a cluster. Changes nothing in it.");
    }

    @Override
    Options options() {
        return RunOptions.configuration().addOption(TeamOption.option());
    }

    @Override
    Map<String, List<String>> choices() {
        return RunOptions.CHOICES;
    }

    @Override
    String notes() {
        return """
            Example: topoxy doctor --command-config client.properties --topology-plugin kafka
            Features that are turned off are not checked. A failed check prints "no" if it is required, and "note" if it is optional.
            Exit codes: 0 no required check failed, 1 a required check failed, 2 invalid options or configuration.
            """;
    }

    @Override
    String run(CommandLine options, Map<String, String> environment) throws CommandException {
        ProxyConfig config;
        try {
            config = new RunOptions(options).load(new ConfigLoader(RunOptions.home(), environment, true), environment);
        } catch (InvalidConfigException e) {
            throw CommandException.usage("the configuration is invalid:\n" + String.join("\n", e.errors()));
        }
        StringBuilder screen = new StringBuilder();
        config.warnings().forEach(warning -> screen.append("warning: " + warning + "\n"));
        long failures = 0;
        for (ClusterConfig cluster : config.clusters()) {
            cluster.defaultStoreProblem().ifPresent(problem -> screen.append("warning: " + problem + "\n"));
            Doctor doctor = new Doctor(cluster, config.mode(), TeamOption.kafkaStore(cluster, options));
            List<DoctorFinding> findings = examine(doctor, environment);
            screen.append("cluster '" + cluster.name() + "' at " + cluster.access() + "\n");
            findings.forEach(finding -> screen.append(finding.lines()));
            failures += findings.stream().filter(DoctorFinding::isFailure).count();
        }
        if (failures > 0) {
            throw CommandException.rejection(
                    CommandException.FAILED,
                    screen.toString(),
                    failures + (failures == 1 ? " required check has failed" : " required checks have failed"));
        }
        return screen.toString();
    }

    private static List<DoctorFinding> examine(Doctor doctor, Map<String, String> environment) throws CommandException {
        MutedLog log = new MutedLog(environment);
        try {
            return doctor.examine();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandException.failure("interrupted");
        } finally {
            log.restore();
        }
    }
}
