package dev.topoxy.testkit.process;

import java.io.IOException;
import java.io.OutputStream;

/** Ends a child JVM when its parent has ended, even if the parent was killed. */
public final class ParentWatch {

    private ParentWatch() {}

    /**
     * Starts a daemon thread that reads standard input. It is a pipe from the parent, which ends when the parent ends.
     */
    public static void start() {
        Thread watch = new Thread(ParentWatch::haltAtEnd, "parent-watch");
        watch.setDaemon(true);
        watch.start();
    }

    private static void haltAtEnd() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // A broken pipe also means that the parent has ended.
        }
        Runtime.getRuntime().halt(3);
    }
}
