package dev.topoxy.it.kip1331.conformance;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import dev.topoxy.app.docs.GeneratedPart;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks that the manual has the tested differences from a native broker. To update it, run {@code docs/generate}. */
class DifferencesReferenceTest {

    @Test
    void the_manual_lists_the_differences_of_the_proxy_and_then_those_of_older_brokers() throws IOException {
        String list = KnownDifferences.reasons().stream()
                .sorted(comparing(reason -> reason.startsWith("An older broker")))
                .map(reason -> "- " + reason + "\n")
                .collect(joining());

        GeneratedPart.assertMatches("kip-1331.md", "\n" + list);
    }
}
