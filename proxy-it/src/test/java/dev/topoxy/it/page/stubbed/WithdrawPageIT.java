package dev.topoxy.it.page.stubbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.app.config.admin.AdminAccess;
import dev.topoxy.app.config.admin.AdminAccess.Publish;
import dev.topoxy.app.config.admin.AdminConfig;
import dev.topoxy.app.testkit.Described;
import dev.topoxy.filters.testkit.TestClient;
import dev.topoxy.monitor.testkit.Heartbeats;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pastes a wrong topology on the page, and withdraws it. */
class WithdrawPageIT extends StubbedPage {

    @BeforeEach
    void pasteAnotherApplication() throws Exception {
        var access = new AdminAccess(List.of(), Optional.empty(), Publish.ANYONE, Optional.empty());
        server.orElseThrow()
                .configure(new AdminConfig(
                        Optional.of(listen), Optional.empty(), access, AdminConfig.Open.HEALTH, List.of()));
        joinWithoutDescription("old", "in");
        Heartbeats.observe(
                registry,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("old")
                        .setMemberId("member")
                        .setMemberEpoch(1),
                new StreamsGroupHeartbeatResponseData().setMemberEpoch(1).setHeartbeatIntervalMs(60_000),
                TestClient.ALICE);
        model.diagnose();
        assertThat(json(groupPath("old") + "/history").get("versions")).hasSize(1);
        open("main/applications/old/versions", ".history");
        browser.click(".history + .button");
        await(".publish[open]");
        browser.type(".publish textarea", Described.text(Described.small("clicks", "step", "store", "out")));
        browser.click(".publish .primary");
        awaitText(".publish [role=status]", "It does not match what runs");
        await(".history .published");
    }

    private void assertWithdrawn() throws Exception {
        browser.await("!document.querySelector('.history .published, .withdraw')");
        assertThat(json(groupPath("old") + "/history").get("published")).isEmpty();
    }

    @Test
    void the_dialog_withdraws_what_it_has_just_stored() throws Exception {
        browser.click(".publish .withdraw");

        awaitText(".publish [role=status]", "Withdrawn");
        assertWithdrawn();
    }

    @Test
    void the_history_withdraws_the_selected_topology_after_asking() throws Exception {
        browser.click(".publish .withdraw + .button");
        browser.await("!document.querySelector('.publish')");
        browser.click(".history .published button");
        await(".history ~ .withdraw");
        browser.click(".history ~ .withdraw");
        awaitText(".publish[open]", "for good");
        browser.screenshot(Path.of("target", "page", "withdraw.png"));
        assertThat(json(groupPath("old") + "/history").get("published")).hasSize(1);

        browser.click(".publish .primary");

        assertWithdrawn();
    }

    @Test
    void withdrawing_the_only_topology_of_a_mistyped_application_leads_to_the_overview() throws Exception {
        browser.click(".publish .withdraw + .button");
        model.applications()
                .groups()
                .publish("mistyped", Described.small("clicks", "step", "store", "out"), "ci", true);
        open("main/applications/mistyped/versions", ".history ~ .withdraw");

        browser.click(".history ~ .withdraw");
        await(".publish[open]");
        browser.click(".publish .primary");

        await(".application-table");
        assertThat(browser.evaluate("document.body.textContent").textValue()).doesNotContain("cannot be loaded");
    }
}
