package dev.topoxy.testkit.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The exit code of one of Topoxy's commands, and its output or else its error message. */
public record CommandResult(int exitCode, String output) {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    public JsonNode json() {
        try {
            return MAPPER.readTree(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
