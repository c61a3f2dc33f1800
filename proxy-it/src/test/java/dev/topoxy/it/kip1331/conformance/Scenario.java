package dev.topoxy.it.kip1331.conformance;

/**
 * Requests of a client whose responses must be the same at both targets.
 *
 * @param name unique name, which is part of the group ids of the scenario
 */
record Scenario(String name, Script script) {

    /**
     * Runs the scenario at one target. Use {@link ScenarioRun#expect} to check the expected result, because both
     * targets might fail in the same way.
     */
    @FunctionalInterface
    interface Script {
        void execute(ScenarioRun run) throws Exception;
    }
}
