package dev.topoxy.monitor.judge.risk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.monitor.judge.diagnosis.ShellCommand;
import dev.topoxy.monitor.judge.risk.Risk.Kind;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.testkit.Offsets;
import org.junit.jupiter.api.Test;

/** Tests the rules for replicas, acknowledgements and isolation. */
class ReplicationRisksTest extends RiskFixture {

    @Test
    void a_development_cluster_gets_no_list_about_replication() {
        brokers.configs.put(COUNTS, config("cleanup.policy=compact min.insync.replicas=1"));
        brokers.brokers = 2;
        brokers.replicas = 1;
        clients = ClientSettings.wroteWith(new ClientSettings.Acks(1, NOW));

        assertThat(report(classic("shop", COUNTS))).isEqualTo(RiskReport.NONE);
    }

    @Test
    void no_command_makes_writes_fail_when_one_of_two_replicas_restarts() {
        brokers.configs.put(COUNTS, config("cleanup.policy=compact min.insync.replicas=1"));
        brokers.replicas = 2;

        assertThat(report(classic("shop", COUNTS)).risks())
                .extracting(Risk::command)
                .containsExactly(ShellCommand.DESCRIBE_TOPIC.with(COUNTS));
    }

    @Test
    void the_latest_setting_of_a_client_counts_whichever_proxy_has_seen_it() {
        ClientSettings before = ClientSettings.wroteWith(new ClientSettings.Acks(1, NOW))
                .and(ClientSettings.readUncommitted("in", NOW));
        ClientSettings after = ClientSettings.wroteWith(new ClientSettings.Acks(-1, NOW.plusSeconds(1)))
                .and(ClientSettings.readCommitted(NOW.plusSeconds(1)));
        clients = before;
        Application.Builder shop = classic("shop").offsets(Offsets.group(Offsets.partition("in", 0, 1, 1, NOW, NOW)));
        assertThat(kinds(shop)).containsExactly(Kind.WEAK_ACKS, Kind.READS_UNCOMMITTED);

        clients = after.and(before);

        assertThat(clients).isEqualTo(before.and(after).and(after));
        assertThat(kinds(shop)).isEmpty();
    }
}
