package dev.topoxy.app.http;

import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminAccess.Publish;
import dev.topoxy.app.config.admin.AdminAccess.Rule;
import dev.topoxy.app.config.admin.AdminAccess.SingleSignOn;
import dev.topoxy.app.config.admin.AdminAccess.Token;
import dev.topoxy.app.config.admin.Role;
import dev.topoxy.app.http.Caller.Login;
import dev.topoxy.core.log.LogText;
import dev.topoxy.core.log.RateLimitedLog;
import dev.topoxy.core.tls.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Identifies the caller of a request to the admin port, by its bearer token or by the headers of a trusted reverse
 * proxy. Immutable.
 */
final class Authenticator {

    private static final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(Authenticator.class), Duration.ofHours(1));

    private final AdminAccess access;
    private final boolean requiresLogin;
    private final List<KnownToken> tokens;

    /** Empty if single sign-on has no password, or if its file cannot be used. */
    private final Optional<byte[]> ssoPassword;

    private static final class KnownToken {
        private final byte[] text;
        private final Caller caller;

        KnownToken(Token token, byte[] text) {
            this.text = text;
            this.caller = Caller.of(token.name(), Login.TOKEN, List.of(token.grant()));
        }
    }

    /** Creates an authenticator. Reads the token files, so it may block. */
    Authenticator(AdminAccess access) {
        this(access, access.requiresLogin());
    }

    private Authenticator(AdminAccess access, boolean requiresLogin) {
        this.access = access;
        this.requiresLogin = requiresLogin;
        tokens = access.tokens().stream().flatMap(token -> read(token).stream()).toList();
        ssoPassword = access.sso()
                .flatMap(SingleSignOn::password)
                .flatMap(password ->
                        read(password, "admin.sso.password", "Single sign-on is disabled. Check its password.file."));
    }

    /**
     * Returns the authenticator for changed settings or files. Once the port requires a login, it does so until a
     * restart. Otherwise, revoking the last token or reading a half-written file would let everyone in.
     */
    Authenticator with(AdminAccess changed) {
        if (access.requiresLogin() && !changed.requiresLogin()) {
            warnings.warn(
                    "locked",
                    "The configuration has no token for the admin port any more, so nobody can log in. Restart the"
                            + " proxy to open the port without a login.");
        }
        return new Authenticator(changed, requiresLogin || changed.requiresLogin());
    }

    private static Optional<KnownToken> read(Token token) {
        return read(
                        token.secret(),
                        "the admin token " + LogText.quoted(token.name()),
                        "The token is disabled. Check its token.file.")
                .map(text -> new KnownToken(token, text));
    }

    /**
     * Returns the text of a secret. If the secret is unreadable or too short, logs a warning that ends with
     * {@code consequence}, and returns empty.
     */
    private static Optional<byte[]> read(Secret secret, String name, String consequence) {
        String problem;
        try {
            String text = secret.reveal().strip();
            if (text.length() >= Token.MIN_LENGTH) {
                return Optional.of(text.getBytes(StandardCharsets.UTF_8));
            }
            problem = "has fewer than " + Token.MIN_LENGTH + " characters";
        } catch (IOException e) {
            problem = "cannot be read";
        }
        warnings.warn(name, "The file of {} {}. {}", name, problem, consequence);
        return Optional.empty();
    }

    boolean requiresLogin() {
        return requiresLogin;
    }

    /** Returns how to log in, as a sentence. */
    String advice() {
        return "Send the header 'Authorization: Bearer TOKEN' with the value of admin.token or one of admin.tokens."
                + access.sso()
                        .map(sso -> " Or sign in at the reverse proxy, which must connect from an address in"
                                + " admin.sso.trusted and send the header " + sso.userHeader() + " once"
                                + (sso.password().isPresent() ? ", with admin.sso.password." : "."))
                        .orElse("");
    }

    /** Returns the caller. If the request has credentials that match nobody, logs a failed login. */
    Caller identify(RequestCredentials credentials) {
        if (!requiresLogin) {
            return access.publish() == Publish.ANYONE
                    ? Caller.anonymous(Role.values())
                    : Caller.anonymous(Role.VIEW, Role.ADMINISTER);
        }
        // Try single sign-on even after an unknown token, because a reverse proxy may forward the token of its identity
        // provider.
        Optional<Caller> caller = credentials
                .bearerToken()
                .flatMap(this::byToken)
                .or(() -> access.sso()
                        .filter(sso -> isReverseProxy(sso, credentials))
                        .flatMap(sso -> byHeaders(sso, credentials)));
        if (caller.isEmpty()) {
            failure(credentials).ifPresent(reason -> AuditLog.addFailedLogin(credentials.address(), reason));
        }
        return caller.orElse(Caller.UNKNOWN);
    }

    /** Returns why a request's login has failed, or empty if the request has no credentials. */
    private Optional<String> failure(RequestCredentials credentials) {
        return access.sso()
                .filter(sso -> credentials.headers().contains(sso.userHeader()))
                .map(sso -> isReverseProxy(sso, credentials)
                        ? "the header " + sso.userHeader() + " is empty or repeated"
                        : "it names a user, but does not match admin.sso.trusted or admin.sso.password")
                .or(() -> credentials.bearerToken().map(token -> "the token is invalid"));
    }

    /**
     * Returns the caller with this token. To prevent timing attacks, compares the text with every known token, in a
     * time that depends only on the length of the text.
     */
    private Optional<Caller> byToken(String text) {
        byte[] sent = text.getBytes(StandardCharsets.UTF_8);
        List<Caller> matching = tokens.stream()
                .filter(token -> MessageDigest.isEqual(sent, token.text))
                .map(token -> token.caller)
                .toList();
        // Two token files may have been changed to contain the same token. That token is rejected, because its role is
        // ambiguous.
        return matching.size() == 1 ? Optional.of(matching.get(0)) : Optional.empty();
    }

    private boolean isReverseProxy(SingleSignOn sso, RequestCredentials credentials) {
        return sso.trusted().stream().anyMatch(subnet -> subnet.contains(credentials.address()))
                && (sso.password().isEmpty()
                        || ssoPassword.filter(credentials::hasBasicPassword).isPresent());
    }

    private static Optional<Caller> byHeaders(SingleSignOn sso, RequestCredentials credentials) {
        List<String> users = values(credentials, sso.userHeader());
        if (users.size() != 1 || users.get(0).isEmpty()) {
            return Optional.empty();
        }
        String user = users.get(0);
        List<String> groups = values(credentials, sso.groupsHeader()).stream()
                .flatMap(list -> Arrays.stream(list.split(",", -1)))
                .map(String::strip)
                .toList();
        return Optional.of(Caller.of(
                user,
                Login.SSO,
                sso.rules().stream()
                        .filter(rule -> rule.appliesTo(user, groups))
                        .map(Rule::grant)
                        .toList()));
    }

    /** Returns the values of a header. Reverse proxies send names in UTF-8, and Netty reads them as ISO 8859-1. */
    private static List<String> values(RequestCredentials credentials, String header) {
        return credentials.headers().getAll(header).stream()
                .map(value -> new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
                .toList();
    }
}
