package dev.topoxy.app.config;

import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.syntax.ConfigErrors;
import java.util.List;
import java.util.Optional;

/** Thrown when the configuration is invalid. Each error is one line for the user, in the order of the file. */
public final class InvalidConfigException extends Exception {
    private final List<String> errors;
    private final transient Optional<AdminAccess> access;

    InvalidConfigException(ConfigErrors found, Optional<AdminAccess> access) {
        super(String.join(System.lineSeparator(), found.errors()));
        this.errors = found.errors();
        this.access = access;
    }

    /**
     * Returns the tokens and roles that could be read despite the errors. Empty if the file could not be parsed as a
     * YAML map.
     */
    public Optional<AdminAccess> access() {
        return access;
    }

    public List<String> errors() {
        return errors;
    }
}
