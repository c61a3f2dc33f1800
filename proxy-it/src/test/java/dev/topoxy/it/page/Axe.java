package dev.topoxy.it.page;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Browser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Checks the accessibility of the open page with axe-core. */
public final class Axe {

    private Axe() {}

    /** Returns each violated rule, with the elements that violate it. */
    public static JsonNode violations(Browser browser) throws IOException {
        if (!browser.evaluate("'axe' in window").booleanValue()) {
            try (InputStream in = Objects.requireNonNull(Axe.class.getResourceAsStream("/axe.min.js"))) {
                browser.evaluate(new String(in.readAllBytes(), StandardCharsets.UTF_8) + ";0");
            }
        }
        return browser.evaluate("axe.run({resultTypes: ['violations']})"
                + ".then(result => result.violations.map(each =>"
                + " each.id + ': ' + each.nodes.map(node => node.html).join(' | ')))");
    }
}
