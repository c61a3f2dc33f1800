package dev.topoxy.testkit.attack;

/** Requests loggers that do not exist, each below a hundred others. */
final class UnknownLoggers implements Attack {

    private static final int REQUESTS = 500;
    private static final String DEEP = ".a".repeat(90);

    @Override
    public String name() {
        return "unknown-loggers";
    }

    @Override
    public void run(Round round) {
        long run = System.nanoTime();
        for (int i = 0; i < REQUESTS; i++) {
            round.get("/api/v1/loggers/x" + run + i + DEEP).join();
        }
    }
}
