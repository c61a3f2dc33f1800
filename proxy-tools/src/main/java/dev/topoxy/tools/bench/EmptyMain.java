package dev.topoxy.tools.bench;

/** Does nothing. Used to measure the start time of the JVM. */
final class EmptyMain {

    private EmptyMain() {}

    public static void main(String[] args) {}
}
