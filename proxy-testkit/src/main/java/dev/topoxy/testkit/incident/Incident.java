package dev.topoxy.testkit.incident;

import java.time.Duration;

/**
 * A story about one application, with the diagnosis that it must get.
 *
 * @param name id of the application; no other name starts with it
 * @param bound promised time from the evidence to the diagnosis
 */
record Incident(String name, Setup setup, Duration bound, Script script) {

    static final Duration SOON = Duration.ofSeconds(30);

    /** Causes the incident and checks its diagnosis. */
    interface Script {
        void play(Scene scene) throws Exception;
    }

    /** Returns an incident whose evidence is a response of a broker, or the third round of a loop. */
    static Incident of(String name, Setup setup, Script script) {
        return new Incident(name, setup, SOON, script);
    }

    /** Returns an incident whose evidence is a lag that grows. */
    static Incident ofLag(String name, Setup setup, Script script) {
        return new Incident(name, setup, Duration.ofMinutes(2), script);
    }
}
