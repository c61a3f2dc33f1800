package dev.topoxy.core.address;

import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Maps node ids to host names by a pattern like {@code broker-$(nodeId).example.com}. Immutable. */
public final class NodeNames {

    private static final String NODE_ID = "$(nodeId)";
    private static final Pattern FORM =
            Pattern.compile("(?i)[a-z0-9-]*\\$\\(nodeId\\)[a-z0-9-]*(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");

    private final String pattern;
    private final Pattern names;

    private NodeNames(String pattern) {
        this.pattern = pattern;
        int at = pattern.indexOf(NODE_ID);
        // Leading zeros are not accepted, so that each node has exactly one name.
        names = Pattern.compile(Pattern.quote(pattern.substring(0, at)) + "(0|[1-9][0-9]{0,9})"
                + Pattern.quote(pattern.substring(at + NODE_ID.length())));
    }

    /**
     * Parses a pattern for host names.
     *
     * @throws IllegalArgumentException if the pattern is not a host name with the node id in its first label
     */
    public static NodeNames of(String pattern) {
        if (!FORM.matcher(pattern).matches() || pattern.startsWith("-")) {
            throw new IllegalArgumentException("'" + pattern + "' is not a host name with " + NODE_ID
                    + " in its first part: use a value like broker-" + NODE_ID + ".example.com");
        }
        return new NodeNames(pattern.toLowerCase(Locale.ROOT).replace("$(nodeid)", NODE_ID));
    }

    public String hostOf(int nodeId) {
        return pattern.replace(NODE_ID, Integer.toString(nodeId));
    }

    /** Returns the node id in a host name. Empty if the name does not match the pattern. */
    public OptionalInt nodeOf(String host) {
        Matcher matcher = names.matcher(host.toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            return OptionalInt.empty();
        }
        long nodeId = Long.parseLong(matcher.group(1));
        return nodeId > Integer.MAX_VALUE ? OptionalInt.empty() : OptionalInt.of((int) nodeId);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeNames others && pattern.equals(others.pattern);
    }

    @Override
    public int hashCode() {
        return pattern.hashCode();
    }

    @Override
    public String toString() {
        return pattern;
    }
}
