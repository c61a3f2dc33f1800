package dev.topoxy.app.drawing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.testkit.Described;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests the look of SVG images. */
class SvgTest {

    private static final Path PAGE = Path.of("src/main/resources/dev/topoxy/page");

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static List<String> storeLines(String name) throws Exception {
        Drawing drawing =
                Drawing.of(TopologyDiagram.of(Described.small("in", "p", name, "out")), "", Integer.MAX_VALUE);
        return SvgImage.of(drawing, "").texts("//g[@class='store']/text");
    }

    @Test
    void the_light_and_dark_colors_are_those_of_the_page() throws IOException {
        String tokens = Files.readString(PAGE.resolve("styles/tokens.css"));
        String[] themes = SvgStyle.CSS.split("@media", -1);
        List<String> light = find("#\\w+", themes[0]);
        List<String> dark = find("#\\w+", themes[1]);

        assertThat(light).isNotEmpty().hasSameSizeAs(dark);
        for (int i = 0; i < light.size(); i++) {
            assertThat(tokens).contains("light-dark(" + light.get(i) + ", " + dark.get(i) + ")");
        }
    }

    @Test
    void the_icons_are_those_of_the_page() throws IOException {
        String icons = Files.readString(PAGE.resolve("components/drawing/step-icons.js"));

        assertThat(SvgStyle.ICONS.keySet()).containsAll(find("(?m)(?<=^  )\\w+(?=:)", icons));
        assertThat(find("M\\d[^']+", icons)).isNotEmpty().isSubsetOf(SvgStyle.ICONS.values());
    }

    @Test
    void a_long_name_of_a_store_has_two_lines() throws Exception {
        assertThat(storeLines("totals")).containsExactly("totals");
        assertThat(storeLines("orders-per-country-and-day")).containsExactly("orders-per-", "country-and-day");
        assertThat(storeLines("\ud83d\ude00".repeat(15)))
                .containsExactly("\ud83d\ude00".repeat(10), "\ud83d\ude00".repeat(5));
    }

    @Test
    void a_title_is_cut_to_the_width_of_its_frame() {
        assertThat(Label.fit("Subtopology 1", 120)).isEqualTo("Subtopology 1");
        assertThat(Label.fit("Subtopology with a long id", 120)).isEqualTo("Subtopology wi…");
    }
}
