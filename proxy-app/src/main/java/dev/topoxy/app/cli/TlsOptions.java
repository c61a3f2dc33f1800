package dev.topoxy.app.cli;

import dev.topoxy.core.tls.HttpClientTls;
import dev.topoxy.core.tls.PlainHttp;
import dev.topoxy.core.tls.TlsFileException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;

/** The command-line options for TLS: the CA certificates to trust, a client certificate, or doing without TLS. */
final class TlsOptions {
    private static final String CA = "ca";
    private static final String CERT = "cert";
    private static final String ALLOW_PLAINTEXT = "allow-plaintext";

    private TlsOptions() {}

    static Options all() {
        return new Options()
                .addOption(CommandArguments.value(CA, "FILE", "PEM file with the CA certificates to trust."))
                .addOption(CommandArguments.value(CERT, "FILE", "PEM file with a client certificate and its key."))
                .addOption(CommandArguments.flag(ALLOW_PLAINTEXT, "Send credentials to another machine without TLS."));
    }

    /** Fails if credentials for a URL would cross the network unencrypted, unless the options allow that. */
    static void checkEncryption(CommandLine options, String url, String name) throws CommandException {
        if (PlainHttp.leavesMachine(url) && !options.hasOption(ALLOW_PLAINTEXT)) {
            throw CommandException.usage(name + " would get your credentials unencrypted: use https, or a tunnel to"
                    + " localhost. If something else protects this traffic, such as a service mesh, add --"
                    + ALLOW_PLAINTEXT);
        }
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
