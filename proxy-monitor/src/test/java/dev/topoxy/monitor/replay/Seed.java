package dev.topoxy.monitor.replay;

/**
 * Names a plan, such as {@code closed-a:31207}. In each round, each recording has one seed. It only depends on the name,
 * so that a new recording changes no other plan.
 */
record Seed(String recording, long number) {

    static final int PER_ROUND = 10_000;

    static Seed inRound(int round, String recording) {
        return new Seed(recording, (long) round * PER_ROUND + Math.floorMod(recording.hashCode(), PER_ROUND));
    }

    static Seed parse(String text) {
        int colon = text.indexOf(':');
        return new Seed(text.substring(0, colon), Long.parseLong(text.substring(colon + 1)));
    }

    Plan plan(Tape tape) {
        return number == Plan.AS_RECORDED ? Plan.asRecorded(tape) : Plan.random(tape, number);
    }

    @Override
    public String toString() {
        return recording + ":" + number;
    }
}
