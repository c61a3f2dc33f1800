package dev.topoxy.filters.description.store;

import java.util.Optional;

/** How the version of a deployment relates to the versions before it. */
public enum DeploymentKind {
    /** The version runs for the first time. */
    NEW,
    /** The version has run before, and is older than the one that it replaces. */
    ROLLBACK,
    /** The version has run before, and is not known to be older than the one that it replaces. */
    AGAIN;

    /** Returns the kind of a deployment between two version numbers. */
    public static DeploymentKind of(Optional<Integer> from, int to, boolean hasRunBefore) {
        if (!hasRunBefore) {
            return NEW;
        }
        return from.filter(number -> number > to).isPresent() ? ROLLBACK : AGAIN;
    }
}
