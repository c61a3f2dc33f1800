package dev.topoxy.it.health.day;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** What the script has done with one application, and when. Nothing here comes from Topoxy. Thread-safe. */
final class Facts {

    /** How the timeline describes the start of the first version. */
    static final String FIRST_VERSION = "first saw version 1";

    /**
     * A time in which a version was meant to run.
     *
     * @param number the same for all runs of the same code with the same protocol. Only the streams protocol describes a
     *     topology completely, so a switch is a version of its own.
     * @param start from the start of its instance until the instance has committed
     */
    record Run(Pipeline code, int number, boolean isReturn, String protocol, Period start, Period period) {}

    record Fault(Trouble trouble, Period period) {}

    /**
     * Something that belongs on the timeline.
     *
     * @param words a part of its title
     * @param isVisible false if no proxy needs to notice it
     */
    record Event(String type, String words, boolean isVisible, Period period) {}

    private final String name;
    private final List<String> inputs;
    private final View.Role gateway;
    private final Instant createdAt = Instant.now();
    private final List<Run> runs = new CopyOnWriteArrayList<>();
    private final List<Fault> faults = new CopyOnWriteArrayList<>();
    private final List<Event> events = new CopyOnWriteArrayList<>();

    Facts(String name, List<String> inputs, View.Role gateway) {
        this.name = name;
        this.inputs = inputs;
        this.gateway = gateway;
    }

    String name() {
        return name;
    }

    List<String> inputs() {
        return inputs;
    }

    View.Role gateway() {
        return gateway;
    }

    Instant createdAt() {
        return createdAt;
    }

    /** Notes that an instance of another version is being started. */
    Run run(Pipeline code, String protocol) {
        Optional<Run> earlier = runs.stream()
                .filter(each -> each.code == code && each.protocol.equals(protocol))
                .findFirst();
        int number = earlier.map(Run::number)
                .orElse(runs.stream().mapToInt(Run::number).max().orElse(0) + 1);
        Run run = new Run(code, number, earlier.isPresent(), protocol, new Period(), new Period());
        String words = lastRun().map(before -> titleOf(before.number, run)).orElse(FIRST_VERSION);
        runs.add(run);
        events.add(new Event("joined", "joined", true, run.start));
        events.add(new Event("version", words, true, run.start));
        return run;
    }

    private static String titleOf(int from, Run run) {
        if (!run.isReturn) {
            return "Version " + run.number + " replaced version " + from;
        }
        return run.number < from
                ? "Version " + from + " was rolled back to version " + run.number
                : "Version " + run.number + " returned, and replaced version " + from;
    }

    List<Run> runs() {
        return runs;
    }

    /** Returns empty for plain consumers, which have no versions. */
    Optional<Run> lastRun() {
        return runs.stream().reduce((earlier, later) -> later);
    }

    /** Notes the beginning of a trouble. End the result when the trouble is over. */
    Period begin(Trouble trouble) {
        return note(trouble, new Period());
    }

    Period note(Trouble trouble, Period period) {
        faults.add(new Fault(trouble, period));
        return period;
    }

    List<Fault> faults() {
        return faults;
    }

    /** Returns the fault that goes on, if it must be reported. */
    Optional<Fault> openFault() {
        return faults.stream()
                .filter(fault -> fault.period.goesOn() && !fault.trouble.names().isEmpty())
                .findFirst();
    }

    boolean isDead() {
        return openFault().filter(fault -> fault.trouble == Trouble.CRASH).isPresent();
    }

    void note(Event event) {
        events.add(event);
    }

    List<Event> events() {
        return events;
    }
}
