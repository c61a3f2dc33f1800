package dev.topoxy.it.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.topoxy.app.testkit.Browser;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.testkit.client.RawClient;
import dev.topoxy.testkit.client.RawMember;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The drawing of a topology. */
abstract class DrawingCases extends PageCases {

    DrawingCases(Browser browser, RunningShop shop) {
        super(browser, shop);
    }

    @Test
    void the_topology_is_drawn_with_live_numbers_and_explored_with_the_keyboard() {
        open(application("shop", "/topology"));
        awaitCount(10, ".drawing .topic");
        awaitCount(4, ".drawing .flow");
        awaitCount(8, ".drawing .task");
        browser.evaluate("document.querySelector('.canvas').focus()");
        browser.press("ArrowDown");
        browser.await("document.activeElement.dataset.id !== undefined");
        browser.press("Enter");
        browser.await("document.querySelector('.details h2')");
        assertThat(browser.evaluate("location.hash").textValue()).contains("?node=");
        browser.press("Escape");
        browser.await("document.querySelector('.details') === null");
        assertQuiet();
    }

    @Test
    void an_output_that_the_description_lacks_is_drawn_as_observed() throws IOException {
        open(application("ledger", "/topology"));
        awaitText(".drawing [data-id='t:scores']", "observed");
        browser.screenshot(PICTURES.resolve("observed-output.png"));
        assertQuiet();
    }

    @Test
    void the_toolbar_covers_no_part_of_a_whole_drawing() {
        browser.emulateScreen(1440, 600, false);
        open(application("shop", "/topology"));
        browser.await(inView(".topology", ".topic"));
        browser.await("""
            [...document.querySelectorAll('.drawing .topic')].every(topic =>
              topic.getBoundingClientRect().bottom <= document.querySelector('.stage .tools').getBoundingClientRect().top)\
            """);
        assertQuiet();
    }

    @Test
    void a_drawing_opens_whole_or_with_its_problem_in_view() {
        // On a busy machine, the application can have a real problem for a while.
        open(application("shop", ""));
        browser.await("document.querySelector('.diagnosis.calm')");
        open(application("shop", "/topology"));
        browser.await(inView(".topology", ".topic"));

        // The proxy's next events get a problem in the last topic of the drawing.
        browser.evaluate("""
            window.last = [...document.querySelectorAll('.drawing .topic')]
              .sort((a, b) => b.getBBox().y - a.getBBox().y)[0].dataset.id.slice(2);
            JSON.parse = (parse => text => parse(text, (key, value) => key !== 'problems' ? value
              : [{kind: 'access_denied', severity: 'critical', title: 'Denied', text: '', topic: last,
                since: new Date().toISOString()}]))(JSON.parse);
            location.hash = location.hash.replace('/topology', '');
            """);
        awaitText(".leading", "Denied");
        browser.click(".tabs [href$=topology]");
        browser.await(inView(".topology", ".topic.critical"));
        assertThat(browser.evaluate("document.querySelector('.canvas > g').getCTM().a")
                        .doubleValue())
                .as("scale")
                .isGreaterThan(0.8);
        assertQuiet();
    }

    @Test
    void a_drawing_leaves_shortcuts_to_the_browser() {
        open(application("shop", "/topology"));
        awaitCount(10, ".drawing .topic");
        String place = "document.querySelector('.canvas > g').getAttribute('transform')";
        JsonNode before = browser.evaluate(place);
        for (String shortcut : List.of("key: 'ArrowLeft', altKey: true", "key: '+', ctrlKey: true")) {
            assertThat(browser.evaluate("document.querySelector('.canvas').dispatchEvent(new KeyboardEvent('keydown',"
                                    + " {bubbles: true, cancelable: true, " + shortcut + "}))")
                            .booleanValue())
                    .as("whether the browser handles %s", shortcut)
                    .isTrue();
        }
        assertThat(browser.evaluate(place)).isEqualTo(before);
        assertQuiet();
    }

    @Test
    void edges_keep_a_distance_from_the_titles_of_subtopologies() {
        open(application("shop", "/topology"));
        awaitCount(4, ".frame-title .title");
        browser.evaluate("window.style = selector => getComputedStyle(document.querySelector(selector));0");
        for (boolean dark : new boolean[] {false, true}) {
            browser.emulateScreen(1440, 900, dark);
            assertThat(browser.evaluate("parseFloat(style('.frame-title .title').strokeWidth) / 2")
                            .doubleValue())
                    .isGreaterThanOrEqualTo(4);
            assertThat(browser.evaluate("style('.frame-title .title').stroke"))
                    .isEqualTo(browser.evaluate("style('.drawing .frame').fill"));
        }
        assertQuiet();
    }

    /** Exports the drawing of the shop, and keeps the downloaded file in {@code window.saved}. */
    private void export(String format) {
        open(application("shop", "/topology"));
        awaitCount(4, ".frame-title .title");
        browser.evaluate("""
            const files = new Map();
            URL.createObjectURL = (create => file => {
              const url = create(file);
              files.set(url, file);
              return url;
            })(URL.createObjectURL);
            HTMLAnchorElement.prototype.click = function () {
              window.saved = new File([files.get(this.href)], this.download);
            };
            document.querySelector('.menu button').click();
            """);
        awaitCount(2, ".menu-items button");
        browser.evaluate("[...document.querySelectorAll('.menu-items button')]"
                + ".find(item => item.textContent.startsWith('" + format + "')).click()");
        browser.await("window.saved !== undefined");
    }

    @Test
    void a_drawing_is_exported_as_PNG_at_twice_its_size_in_the_colors_of_the_page() {
        browser.emulateScreen(1440, 900, true);
        export("PNG");
        assertThat(browser.evaluate("saved.name").textValue()).isEqualTo("shop-topology.png");
        assertThat(browser.evaluate("saved.slice(1, 4).text()").textValue()).isEqualTo("PNG");
        JsonNode colors = browser.evaluate("""
            createImageBitmap(saved).then(image => {
              const steps = document.querySelector('.drawing .steps .shape');
              const {x, y} = steps.getBBox();
              const pixel = new OffscreenCanvas(1, 1).getContext('2d');
              pixel.drawImage(image, -2 * (x + 4), -2 * (y + 15));
              const rgb = pixel.getImageData(0, 0, 1, 1).data.slice(0, 3);
              return {image: `rgb(${rgb.join(', ')})`, page: getComputedStyle(steps).fill};
            })
            """);
        assertThat(colors.required("image")).isEqualTo(colors.required("page"));
        assertQuiet();
    }

    @Test
    void an_exported_drawing_is_readable_in_programs_that_paint_outlines_last() {
        export("SVG");
        JsonNode strokes = browser.evaluate("window.saved.text().then(text =>"
                + " [...new DOMParser().parseFromString(text, 'image/svg+xml').querySelectorAll('text')]"
                + ".filter(each => each.textContent === 'Subtopology 0').map(each => each.getAttribute('stroke')))");
        assertThat(strokes).as("the outline, and the text above it").hasSize(2);
        assertThat(strokes.get(0).textValue()).startsWith("rgb");
        assertThat(strokes.get(1).textValue()).isEqualTo("none");
        assertQuiet();
    }

    @Test
    void escape_closes_the_export_menu() {
        open(application("shop", "/topology"));
        awaitCount(4, ".frame-title .title");
        browser.click(".menu button");
        awaitCount(2, ".menu-items button");

        browser.press("Escape");

        awaitCount(0, ".menu-items button");
    }

    @Test
    void the_outline_says_how_its_chains_of_steps_are_connected() {
        open(application("shop", "/topology?view=outline"));
        awaitText(".outline", ", then on to ");
        assertQuiet();
    }

    @Test
    void without_a_description_only_topics_and_subtopologies_are_drawn() throws IOException {
        try (RawClient client = shop.connect()) {
            RawMember member = RawMember.older(client, "legacy", "member");
            member.join("orders");
            open(application("legacy", "/topology"));
            awaitText(".drawing .topic", "orders");
            assertThat(text(".drawing .steps")).isEqualTo("steps not reported");
            assertThat(text(".notice")).contains("Only topics and subtopologies are known.", "older than 4.4");
            browser.screenshot(PICTURES.resolve("no-description.png"));
            member.leave();
        }
        assertQuiet();
    }

    @Test
    void a_pasted_description_completes_a_partial_drawing() throws IOException {
        try (RawClient client = shop.connect()) {
            RawMember member = RawMember.older(client, "pasted", "member");
            member.join("orders");
            open(application("pasted", "/topology"));
            awaitCount(1, ".notice .button");
            browser.click(".notice .button");
            awaitCount(1, ".publish[open]");
            browser.type(".publish textarea", Described.text(Described.small("clicks", "step", "store", "out")));
            browser.click(".publish .primary");
            awaitText(".publish [role=status]", "It does not match what runs");
            browser.screenshot(PICTURES.resolve("publish.png"));

            browser.type(".publish textarea", Described.text(Described.small("orders", "pasted-step", "store", "out")));
            browser.click(".publish .primary");
            awaitText(".drawing .steps", "pasted-step");
            browser.await("!document.querySelector('.notice, .publish')");

            open(application("pasted", "/versions"));
            awaitText(".history .published", "not running yet");
            browser.click(".history .published button");
            awaitText(".comparison", "orders will no longer be processed");
            browser.screenshot(PICTURES.resolve("published-version.png"));
            member.leave();
        }
        assertQuiet();
    }

    @Test
    void a_drawing_is_marked_as_out_of_date_if_a_later_description_was_rejected() throws IOException {
        try (RawClient client = shop.connect()) {
            RawMember member = RawMember.of(client, "outgrown", "member");
            member.join("orders");
            member.push("orders");
            open(application("outgrown", "/topology"));
            awaitText(".drawing .topic", "orders");
            assertThat(count(".notice")).isZero();

            String[] tooManyTopics =
                    IntStream.range(0, 1_800).mapToObj("%0200d"::formatted).toArray(String[]::new);
            member.push(tooManyTopics);
            awaitText(".notice", "This topology may be out of date.");
            assertThat(text(".notice")).contains("is larger than");
            browser.screenshot(PICTURES.resolve("out-of-date.png"));
            member.leave();
        }
        assertQuiet();
    }

    @Test
    void a_topology_that_is_too_large_to_draw_is_shown_as_text() {
        open("");
        browser.evaluate("window.fetch = (send => (path, options) => path.endsWith('/drawing')"
                + " ? Promise.resolve(Response.json({detail: 'Too large.'}, {status: 503}))"
                + " : send(path, options))(window.fetch);0");
        browser.evaluate("location.hash = '#/" + application("shop", "/topology") + "'");
        awaitText(".message", "Too large.");
        awaitText(".message pre", "topics: [payments]");
        assertThat(text(".message")).doesNotContain("Trying again");
        browser.evaluate("location.hash = '#/" + application("shop", "?node=t%3Apayments") + "'");
        awaitText(".details .big", "records behind");
        browser.evaluate("location.hash = '#/" + application("shop", "?node=t%3Aenriched-orders") + "'");
        awaitText(".details .facts", "invoices");
        assertQuiet();
    }

    @Test
    void a_drawing_does_not_follow_the_mouse_after_the_button_was_released_elsewhere() {
        open(application("shop", "/topology"));
        awaitCount(10, ".drawing .topic");
        String place = "document.querySelector('.canvas > g').getAttribute('transform')";
        JsonNode before = browser.evaluate(place);
        browser.evaluate("for (const [type, x, buttons] of [['pointerdown', 300, 1], ['pointermove', 500, 0]]) {"
                + " document.querySelector('.canvas').dispatchEvent("
                + "new PointerEvent(type, {bubbles: true, clientX: x, clientY: 300, buttons}));}");
        assertThat(browser.evaluate(place)).isEqualTo(before);
        assertQuiet();
    }
}
