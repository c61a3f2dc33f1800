package dev.topoxy.app.http;

import dev.topoxy.app.config.admin.AdminAccess.Grant;
import dev.topoxy.app.config.admin.Role;
import dev.topoxy.core.log.LogText;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identity behind a request to the admin port, and its roles. A user may have different roles for different
 * applications.
 *
 * @param name name of the token or the user
 * @param grants the caller's roles. A grant in this list does not imply the lower roles, so {@link #of} lists them
 *     explicitly
 */
public record Caller(String name, Login login, List<Grant> grants) {

    /** A caller without valid credentials, on a port that requires them. */
    static final Caller UNKNOWN = anonymous();

    /** How a caller was identified. */
    public enum Login {
        NONE,
        TOKEN,
        SSO
    }

    public Caller {
        grants = List.copyOf(grants);
    }

    /** Returns a caller with the granted roles, and with all lower roles for the same applications. */
    static Caller of(String name, Login login, List<Grant> granted) {
        return new Caller(
                name,
                login,
                granted.stream()
                        .flatMap(grant -> Arrays.stream(Role.values())
                                .filter(role -> role.compareTo(grant.role()) <= 0)
                                .map(role -> new Grant(role, grant.applications())))
                        .toList());
    }

    /** Returns a caller without a login, who has exactly these roles for all applications. */
    static Caller anonymous(Role... roles) {
        return new Caller(
                "anonymous", Login.NONE, Arrays.stream(roles).map(Grant::forAll).toList());
    }

    /** Returns the highest role for any application. */
    public Optional<Role> role() {
        return grants.stream().map(Grant::role).max(Comparator.naturalOrder());
    }

    /** Returns the patterns of the applications for which the caller has a role. */
    public List<String> patterns(Role role) {
        return grants(role)
                .flatMap(grant -> grant.applications().stream())
                .distinct()
                .toList();
    }

    public boolean may(Role role, String application) {
        return grants(role).anyMatch(grant -> grant.covers(application));
    }

    public boolean mayForAll(Role role) {
        return grants(role).anyMatch(Grant::coversAll);
    }

    private Stream<Grant> grants(Role role) {
        return grants.stream().filter(grant -> grant.role() == role);
    }

    /** Returns the caller as it appears in the log and in errors. */
    @Override
    public String toString() {
        return switch (login) {
            case NONE -> "a caller without a login";
            case TOKEN -> "token " + LogText.quoted(name);
            case SSO -> "user " + LogText.quoted(name);
        };
    }
}
