package dev.topoxy.testkit.process;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ClassType;
import com.sun.jdi.ObjectCollectedException;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.Value;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;

/** Causes faults in a child JVM at a breakpoint, so that the product needs no switches for them. Closing it ends them. */
public final class Debugger implements AutoCloseable {

    /** What happens to a thread at the start of a method. The thread hangs unless this resumes it. */
    @FunctionalInterface
    public interface Fault {
        void hit(ThreadReference thread) throws Exception;
    }

    private final VirtualMachine jvm;
    private final FutureTask<Boolean> faults;
    private volatile boolean closing;

    /** Returns the option with which a JVM accepts one debugger at a time. */
    public static String jvmOption(int port) {
        return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:" + port;
    }

    /** Applies a fault to each call of the methods with this name. Their class must be loaded. */
    public Debugger(int port, String simpleClassName, String method, Fault fault) {
        // The JVM only listens again shortly after the previous debugger has gone.
        jvm = Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> attach(port), Objects::nonNull);
        List<BreakpointRequest> breakpoints = jvm.allClasses().stream()
                .filter(type ->
                        type.name().startsWith("dev.topoxy.") && type.name().endsWith("." + simpleClassName))
                .flatMap(type -> type.methodsByName(method).stream())
                .map(found -> jvm.eventRequestManager().createBreakpointRequest(found.location()))
                .toList();
        if (breakpoints.isEmpty()) {
            jvm.dispose();
            throw new IllegalArgumentException("The JVM has not loaded " + simpleClassName + "." + method);
        }
        for (BreakpointRequest breakpoint : breakpoints) {
            breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
            breakpoint.enable();
        }
        faults = new FutureTask<>(() -> applyUntilClosed(fault));
        new Thread(faults, "debugger").start();
    }

    private static VirtualMachine attach(int port) throws IOException, IllegalConnectorArgumentsException {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
                .findAny()
                .orElseThrow();
        var arguments = connector.defaultArguments();
        Objects.requireNonNull(arguments.get("hostname")).setValue("127.0.0.1");
        Objects.requireNonNull(arguments.get("port")).setValue(String.valueOf(port));
        return connector.attach(arguments);
    }

    /** Returns whether any thread has reached the breakpoint. */
    private boolean applyUntilClosed(Fault fault) throws Exception {
        boolean wasHit = false;
        while (!closing) {
            EventSet events = jvm.eventQueue().remove(100);
            if (events != null && events.eventIterator().next() instanceof BreakpointEvent event) {
                fault.hit(event.thread());
                wasHit = true;
            }
        }
        return wasHit;
    }

    /** Makes the method throw a RuntimeException. */
    public static void throwIn(ThreadReference thread) throws Exception {
        ClassType type = (ClassType) thread.virtualMachine()
                .classesByName(RuntimeException.class.getName())
                .get(0);
        ObjectReference exception = type.newInstance(
                thread, type.concreteMethodByName("<init>", "()V"), List.of(), ClassType.INVOKE_SINGLE_THREADED);
        try {
            thread.stop(exception);
        } catch (ObjectCollectedException e) {
            // Nothing in the JVM refers to the new exception yet.
            throwIn(thread);
            return;
        }
        thread.resume();
    }

    /** Returns the value of a field of an object. */
    public static Value field(Value object, String name) {
        ObjectReference owner = (ObjectReference) object;
        return owner.getValue(owner.referenceType().fieldByName(name));
    }

    /** Resumes all threads. Fails if the fault has not happened. */
    @Override
    public void close() throws ExecutionException, InterruptedException {
        closing = true;
        try {
            if (!faults.get()) {
                throw new IllegalStateException("No thread has reached the breakpoint");
            }
        } finally {
            jvm.dispose();
        }
    }
}
