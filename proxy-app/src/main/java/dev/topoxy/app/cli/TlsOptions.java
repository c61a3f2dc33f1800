package dev.topoxy.app.cli;

import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.core.tls.TlsFileException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** The command-line options {@code --ca} and {@code --cert}: the CA certificates to trust, and a client certificate. */
final class TlsOptions {
    private static final String CA = "ca";
    private static final String CERT = "cert";

    private TlsOptions() {}

    static Options all() {
        return new Options()
                .addOption(CommandArguments.value(CA, "FILE", "PEM file with the CA certificates to trust."))
                .addOption(CommandArguments.value(CERT, "FILE", "PEM file with a client certificate and its key."));
    }

    /**
     * Returns the TLS context for the options. Returns empty if neither option is set, so that Java's default applies.
     */
    static Optional<SSLContext> context(CommandLine options) throws CommandException {
        if (!options.hasOption(CA) && !options.hasOption(CERT)) {
            return Optional.empty();
        }
        try {
            return Optional.of(HttpClientTls.context(path(options, CA), path(options, CERT)));
        } catch (TlsFileException e) {
            throw CommandException.usage("--ca needs a PEM file with certificates, --cert one with a certificate and an"
                    + " unencrypted key: " + e.getMessage());
        }
    }

    private static Optional<Path> path(CommandLine options, String option) throws CommandException {
        try {
            return Optional.ofNullable(options.getOptionValue(option)).map(Path::of);
        } catch (InvalidPathException e) {
            throw CommandException.usage("--" + option + ": '" + e.getInput() + "' is not a valid file name");
        }
    }
}
