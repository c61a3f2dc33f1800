package dev.topoxy.testkit.attack;

/** Pushes a large description for each of many groups. */
final class LargeDescriptions implements Attack {

    private static final int GROUPS = 40;

    @Override
    public String name() {
        return "large-descriptions";
    }

    @Override
    public void run(Round round) {
        LargeGroups.push(round, "large", GROUPS);
    }
}
