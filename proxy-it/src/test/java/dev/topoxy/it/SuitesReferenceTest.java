package dev.topoxy.it;

import dev.topoxy.app.docs.GeneratedPart;
import dev.topoxy.testkit.process.Shell;
import dev.topoxy.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class SuitesReferenceTest {

    @Test
    void the_guide_for_contributors_lists_each_suite(@TempDir Path home) throws IOException {
        try (Shell shell = new Shell(home)) {
            shell.export("ROOT", Workspace.root().toString());
            String table = shell.run("cd \"$ROOT\"; source .ci/suites; suites_table");

            GeneratedPart.assertTableMatches("../CONTRIBUTING.md", "Suites", table);
        }
    }
}
