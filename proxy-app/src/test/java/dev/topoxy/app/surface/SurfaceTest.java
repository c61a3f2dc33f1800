package dev.topoxy.app.surface;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SurfaceTest {

    private static final String STEP = "| `--admin` of `groups` | Use `--url`. |\n";

    private final Surface build = new Surface().add("top", "--once");

    private Path list;

    @BeforeEach
    void writeList(@TempDir Path directory) throws IOException {
        list = Files.writeString(directory.resolve("commands.txt"), "top\n    --once, --admin\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_removal_without_an_upgrade_step_fails_even_after_an_update(boolean update) {
        build.add("groups", "--admin");
        assertThatThrownBy(() -> build.assertMatches(list, UpgradeSteps.NONE, update))
                .hasMessageContainingAll("rely on", "top", "--admin");
        assertThatThrownBy(() -> build.assertMatches(list, UpgradeSteps.NONE, false))
                .hasMessageContaining("rely on");
    }

    @Test
    void an_addition_fails_until_the_list_is_updated() throws IOException {
        build.add("top", "--admin").add("top", "--new");
        assertThatThrownBy(() -> build.assertMatches(list, UpgradeSteps.NONE, false))
                .hasMessageContainingAll("docs/generate", "--new");
        build.assertMatches(list, UpgradeSteps.NONE, true);
        build.assertMatches(list, UpgradeSteps.NONE, false);
    }

    @Test
    void an_update_removes_a_missing_item_that_has_an_upgrade_step() throws IOException {
        UpgradeSteps steps = UpgradeSteps.newestOf("# Changelog\n## 2.0.0\n" + STEP);
        assertThatThrownBy(() -> build.assertMatches(list, steps, false))
                .hasMessageContainingAll("docs/generate", "--admin");
        build.assertMatches(list, steps, true);
        assertThat(list).content().contains("--once").doesNotContain("--admin");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "## 2.0.0\n## 1.0.0\n" + STEP,
                "## 2.0.0\n- `--admin` accepts a URL.\n",
                "## 2.0.0\n| `--host` | Use `--admin`. |\n",
                "## 2.0.0\n| `admin` | Remove the setting. |\n"
            })
    void other_mentions_in_the_changelog_are_no_upgrade_step(String versions) {
        UpgradeSteps steps = UpgradeSteps.newestOf("# Changelog\n" + versions);
        assertThatThrownBy(() -> build.assertMatches(list, steps, true)).hasMessageContainingAll("rely on", "--admin");
    }
}
