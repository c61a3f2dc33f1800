package dev.topoxy.chart;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.regex.Pattern;

/** Reads the values that the CEL expressions of a policy add to a pod. They are JSON, with {@code dyn()} around each element. */
final class InjectedContainer {
    private static final Pattern STRING_OR_DYN = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")|dyn\\(|\\)");
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private InjectedContainer() {}

    /** Returns the container that a policy adds. */
    static JsonNode of(JsonNode policy) {
        return added(policy.at("/spec/mutations/0/jsonPatch/expression").asText(), "/spec/initContainers/0");
    }

    /** Returns the first value that an expression adds at a path. */
    static JsonNode added(String expression, String path) {
        String before = "op: \"add\", path: \"" + path + "\", value:";
        int start = expression.indexOf(before);
        if (start < 0) {
            throw new AssertionError("nothing added at " + path + " by " + expression);
        }
        String rest = expression.substring(start + before.length());
        try {
            return MAPPER.readTree(STRING_OR_DYN.matcher(rest).replaceAll("$1"));
        } catch (JsonProcessingException e) {
            throw new AssertionError("invalid value: " + rest, e);
        }
    }
}
