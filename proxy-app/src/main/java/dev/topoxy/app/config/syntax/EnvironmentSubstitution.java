package dev.topoxy.app.config.syntax;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Substitutes environment variables in the values of the configuration file. Supports {@code ${VAR}}, {@code
 * ${VAR:-default}}, and {@code $$} for a literal dollar sign. The YAML is parsed first, so the content of a variable is
 * never interpreted as YAML.
 */
public final class EnvironmentSubstitution {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\{([^}]*)(}?)");
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    private final Map<String, String> environment;

    public EnvironmentSubstitution(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /**
     * Replaces all references in a value.
     *
     * @throws IllegalArgumentException with a message for the user if a variable is unset or a reference is invalid.
     *     The message does not contain the value, which may be a password
     */
    public String apply(String text) {
        return REFERENCE.matcher(text).replaceAll(found -> {
            if (found.group(1) != null && found.group(2).isEmpty()) {
                throw new IllegalArgumentException("'${' has no closing '}': use ${NAME}, or $$ for a dollar sign");
            }
            return Matcher.quoteReplacement(found.group(1) == null ? "$" : value(found.group(1)));
        });
    }

    private String value(String reference) {
        int separator = reference.indexOf(":-");
        String name = separator < 0 ? reference : reference.substring(0, separator);
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'${' is not followed by the name of an environment variable: use"
                    + " ${NAME} or ${NAME:-default}, or $$ for a dollar sign");
        }
        if (reference.contains("${")) {
            throw new IllegalArgumentException("the default of " + name + " contains a variable: use a fixed value");
        }
        String set = environment.getOrDefault(name, "");
        if (separator >= 0) {
            return set.isEmpty() ? reference.substring(separator + 2) : set;
        }
        if (!environment.containsKey(name)) {
            throw new IllegalArgumentException(
                    "environment variable " + name + " is not set: set it, or use ${" + name + ":-default}");
        }
        return set;
    }
}
