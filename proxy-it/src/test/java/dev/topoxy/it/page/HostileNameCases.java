package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Browser;
import java.util.List;
import java.util.Map;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.junit.jupiter.api.Test;

/** Names that contain markup or control characters. */
abstract class HostileNameCases extends PageCases {

    private static final String MARKUP = "<img src=x onerror=\"window.pwned=1\">";
    private static final String RIGHT_TO_LEFT = "\u202egnp.exe \u05e9\u05dc\u05d5\u05dd \ud83d\ude00";

    HostileNameCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    static void startApplication(RunningShop shop) {
        shop.start(MARKUP, MARKUP + RIGHT_TO_LEFT, hostileTopology(), Map.of());
    }

    private static Topology hostileTopology() {
        return new Topology()
                .addSource(MARKUP, "clicks")
                .addProcessor(RIGHT_TO_LEFT, Ignore::new, MARKUP)
                .addProcessor("x".repeat(10_000), Ignore::new, RIGHT_TO_LEFT);
    }

    private static final class Ignore extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> message) {}
    }

    @Test
    void hostile_names_are_only_text() {
        open("");
        awaitText(".application-table", "<img");
        for (String tab : List.of("", "/topology", "?view=outline", "/timeline", "/members", "/versions")) {
            open(application(MARKUP, tab));
            awaitText("h1", "<img");
            browser.await("document.querySelector('.drawing .step, .subtopology, .instances, .history, .events')");
            assertThat(count("img")).isZero();
            assertThat(browser.evaluate("window.pwned ?? 0").intValue()).isZero();
            assertThat(browser.evaluate("document.body.textContent.includes('\\u202e')")
                            .booleanValue())
                    .isFalse();
        }
        assertQuiet();
    }

    @Test
    void names_with_any_character_are_valid_in_exported_images() {
        open("");
        JsonNode invalid = browser.evaluate("import(location.origin + '/lib/names.js').then(({readable}) =>"
                + " Array.from({length: 256}, (_, i) => i).concat(0xfffe, 0xffff).filter(code => {"
                + "const text = document.createTextNode(readable(String.fromCharCode(code)));"
                + "const xml = '<a>' + new XMLSerializer().serializeToString(text) + '</a>';"
                + "return new DOMParser().parseFromString(xml, 'text/xml').querySelector('parsererror') !== null;}))");
        assertThat(invalid).isEmpty();
        assertQuiet();
    }
}
