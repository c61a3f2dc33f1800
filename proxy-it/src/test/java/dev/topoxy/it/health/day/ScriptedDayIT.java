package dev.topoxy.it.health.day;

import static dev.topoxy.it.health.day.View.Role.GATEWAY;
import static dev.topoxy.it.health.day.View.Role.LONE_GATEWAY;
import static dev.topoxy.it.health.day.View.Role.VIEWER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.topoxy.it.health.day.Day.Story;
import dev.topoxy.it.health.day.Facts.Event;
import dev.topoxy.testkit.process.ChildJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A day in seven minutes. Its stories run side by side at a gateway with a viewer, and at a gateway without a store. Each
 * gateway has a bystander. Then the broker dies. {@code -Dtopoxy.day=crash|outage} plays only the stories that match.
 */
class ScriptedDayIT {

    private static final Pattern SELECTED = Pattern.compile(System.getProperty("topoxy.day", ""));

    /** Too short for members to fall silent, and long enough for the lag to change. */
    private static final Duration PAUSE = Duration.ofSeconds(12);

    @TempDir
    Path directory;

    private final Day day = new Day();

    @AfterEach
    void end() throws InterruptedException {
        day.end();
    }

    @Test
    void every_answer_is_true_or_says_that_it_is_unknown_and_the_truth_becomes_known() throws Exception {
        day.begin(directory);
        day.sideBySide(List.of(this::atFleet, story("lone", this::atLoneGateway)));
        story("outage", this::brokerDies).play();
        day.feed().close();
        day.expect("The input has ended", day.applications(), List.of(Claim.exactLag(day.offsets())));

        List<String> mismatches = day.mismatches(SELECTED.pattern().isEmpty());
        assertThat(mismatches)
                .withFailMessage(() -> String.join("\n", mismatches))
                .isEmpty();
    }

    private static Story story(String name, Story story) {
        return SELECTED.matcher(name).find() ? story : () -> {};
    }

    private void expect(Facts application, String step) throws InterruptedException {
        day.expect(application.name() + " " + step, List.of(application), Claim.EVERYTHING);
    }

    private Instances start(String name, View.Role gateway) {
        Instances application = day.add(name, gateway);
        application.deploy(Pipeline.FIRST);
        return application;
    }

    private void atFleet() throws Exception {
        Facts bystander = start("bystander", GATEWAY).facts();
        day.sideBySide(List.of(
                () -> expect(bystander, "has started"),
                story("deployments", this::deploymentsAndRollbacks),
                story("switch", this::protocolSwitch),
                story("slow", this::slowVersion),
                story("rejected", this::rejectedWrites),
                story("crash", this::crash)));
        day.expect("Nothing has happened to the bystander", List.of(bystander), List.of(Claim.STEADY_RATES));
        story("restart", this::fleetRestarts).play();
    }

    private void deploymentsAndRollbacks() throws InterruptedException {
        Instances orders = start("orders", GATEWAY);
        expect(orders.facts(), "has started");

        orders.deploy(Pipeline.AUDITED);
        expect(orders.facts(), "has a new store and a new output");

        orders.deploy(Pipeline.FIRST);
        expect(orders.facts(), "was rolled back");

        orders.deploy(Pipeline.CACHED);
        day.expect("orders has a third version", List.of(orders.facts()), List.of(Claim.VERSIONS));

        orders.deploy(Pipeline.FIRST);
        day.expect("orders was rolled back again", List.of(orders.facts()), List.of(Claim.VERSIONS));

        Period refusal = orders.facts().begin(Trouble.REFUSED_VERSION);
        orders.deployInVain(Pipeline.AUDITED);
        day.expect(
                "orders was refused a version whose store has missed records",
                List.of(orders.facts()),
                List.of(Claim.STATUS));

        refusal.end();
        orders.deploy(Pipeline.CACHED);
        expect(orders.facts(), "has its third version again");
    }

    private void protocolSwitch() throws InterruptedException {
        Instances payments = day.add("payments", GATEWAY);
        payments.deployClassic(Pipeline.FIRST);
        expect(payments.facts(), "has started with the classic protocol");

        Period pause = payments.facts().begin(Trouble.PROTOCOL_SWITCH);
        payments.deploy(Pipeline.FIRST);
        pause.end();
        expect(payments.facts(), "has switched to the streams protocol");

        // Not at orders, because a second refusal within two minutes is reported for two minutes longer.
        Period refusal = payments.facts().begin(Trouble.REFUSED_VERSION);
        payments.deployInVain(Pipeline.RENAMED_STORE);
        expect(payments.facts(), "was refused a version that loses its state");

        refusal.end();
        payments.deploy(Pipeline.AUDITED);
        expect(payments.facts(), "has a version that keeps its state");
    }

    private void slowVersion() throws InterruptedException {
        badVersion("search", Trouble.SLOW_VERSION, Pipeline.SLOW, Pipeline.CACHED);
    }

    private void rejectedWrites() throws InterruptedException {
        badVersion("exports", Trouble.REJECTED_WRITES, Pipeline.OVERSIZED, Pipeline.FIRST);
    }

    private void badVersion(String name, Trouble trouble, Pipeline bad, Pipeline good) throws InterruptedException {
        Instances application = start(name, GATEWAY);
        day.expect(name + " has started", List.of(application.facts()), List.of(Claim.VERSIONS));

        Period period = application.facts().begin(trouble);
        application.deploy(bad);
        expect(application.facts(), "runs the version " + bad);

        period.end();
        application.deploy(good);
        expect(application.facts(), "runs the version " + good);
    }

    private void crash() throws InterruptedException {
        Instances invoices = day.add("invoices", GATEWAY);
        ChildJvm process = invoices.startProcess(directory.resolve("state"));
        expect(invoices.facts(), "has started");

        invoices.kill(process);
        expect(invoices.facts(), "was killed");
    }

    private void fleetRestarts() throws InterruptedException {
        View viewer = day.view(VIEWER);
        viewer.process().stop();
        restart(day.view(GATEWAY));
        viewer.restart();
        List<Facts> all = day.shownBy(viewer);
        day.sideBySide(List.of(
                () -> day.expect("The charts begin again", all, List.of(Claim.CHART)),
                () -> day.expect("The gateway and the viewer have restarted", all, Claim.EVERYTHING)));
    }

    private void restart(View gateway) {
        Period away = new Period();
        gateway.restart();
        away.end();
        day.shownBy(gateway).forEach(each -> each.note(Trouble.PROXY_RESTART, away));
        if (away.from().plus(Instances.SESSION_TIMEOUT.dividedBy(2)).isBefore(away.until())) {
            day.shownBy(gateway).forEach(each -> each.note(Trouble.OUTAGE, away));
        }
    }

    private void pause(View gateway) throws InterruptedException {
        Period paused = new Period();
        gateway.process().jvm().suspend();
        try {
            Thread.sleep(PAUSE.toMillis());
        } finally {
            paused.end();
            gateway.process().jvm().resume();
        }
        day.shownBy(gateway).forEach(each -> each.note(Trouble.PROXY_PAUSE, paused));
    }

    /**
     * An application crashes, and a group loses the consumer of one of its topics. The proxy is paused before it knows
     * either. Later it restarts, and forgets both.
     */
    private void atLoneGateway() throws InterruptedException {
        View gateway = day.view(LONE_GATEWAY);
        String bootstrap = gateway.process().bootstrap();
        Facts listeners = day.add("listeners", List.of("in.mails", "in.letters"), LONE_GATEWAY);
        Period joining = new Period();
        listeners.note(new Event("joined", "joined", true, joining));
        day.closedAtEnd(new Listener(listeners, bootstrap, "in.mails"));
        Listener letters = day.closedAtEnd(new Listener(listeners, bootstrap, "in.letters"));
        Instances reports = start("reports", LONE_GATEWAY);
        Facts bystander = start("neighbor", LONE_GATEWAY).facts();
        day.expect("The lone gateway has its clients", day.shownBy(gateway), Claim.EVERYTHING);
        joining.end();

        listeners.begin(Trouble.LOST_CONSUMER);
        listeners.note(new Event("left", "", true, Period.lasting(Duration.ofMinutes(1))));
        letters.close();
        reports.poison(day.feed());
        pause(gateway);
        day.sideBySide(List.of(
                () -> expect(bystander, "has a proxy that was paused"),
                () -> expect(reports.facts(), "has crashed on a record")));

        gateway.process().kill9();
        restart(gateway);
        day.sideBySide(List.of(
                () -> expect(bystander, "has a restarted proxy"),
                () -> expect(reports.facts(), "is dead, and its proxy has restarted"),
                () -> expect(listeners, "lacks a consumer, and its proxy has restarted")));
    }

    private void brokerDies() throws InterruptedException {
        List<Facts> all = day.applications();
        List<Facts> running = all.stream().filter(each -> !each.isDead()).toList();
        Period outage = new Period();
        all.forEach(each -> each.note(Trouble.OUTAGE, outage));
        day.cluster().broker().kill9();
        day.sideBySide(List.of(
                () -> day.expect("The broker is dead", running, List.of(Claim.NO_ACTIVITY)),
                () -> day.expect("The broker stays dead", running, List.of(Claim.DEAD_BROKER)),
                // All sessions expire meanwhile.
                () -> Thread.sleep(Instances.SESSION_TIMEOUT.toMillis())));

        day.cluster().restart(day.cluster().broker());
        day.sideBySide(running.stream()
                .<Story>map(each -> () -> day.offsets().awaitProgress(each))
                .toList());
        outage.end();
        day.expect("The broker is back", all, Claim.EVERYTHING);
        day.expect("The instances have reconnected", running, List.of(Claim.returnAfter(outage)));
    }
}
