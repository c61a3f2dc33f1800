package dev.topoxy.monitor.observe.traffic;

import dev.topoxy.core.filter.Client;
import dev.topoxy.filters.group.Member;
import dev.topoxy.filters.group.MemberEvent.Profile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A client id, parsed into the role of the client and the name of its process. Kafka Streams derives the ids of all its
 * clients from one name per process: {@code client.id}, or by default the application id and a random process id.
 *
 * @param process the name of the Streams process, or the whole client id for a client outside of Kafka Streams
 * @param stem the name without the random process id. Unlike that id, the stem stays the same after a restart.
 */
record ClientName(ClientRole role, String process, String stem) {

    private static final Pattern STREAMS = Pattern.compile("(.+?)-(?:(admin|global-consumer)"
            + "|(?:StreamThread|StateUpdater)-\\d{1,9}-(?:\\d{1,9}_\\d{1,9}-)?(consumer|restore-consumer|producer))");

    private static final Pattern PROCESS_ID = Pattern.compile("-\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern TOOL = Pattern.compile("adminclient-\\d+");
    private static final int PROCESS_ID_LENGTH = 37;

    static ClientName of(String clientId) {
        Matcher streams = STREAMS.matcher(clientId);
        if (!streams.matches()) {
            return of(ClientRole.OTHER, clientId);
        }
        ClientRole role = switch (streams.group(2) == null ? streams.group(3) : streams.group(2)) {
            case "admin" -> ClientRole.ADMIN;
            case "global-consumer" -> ClientRole.GLOBAL_CONSUMER;
            case "restore-consumer" -> ClientRole.RESTORE_CONSUMER;
            case "producer" -> ClientRole.PRODUCER;
            default -> ClientRole.CONSUMER;
        };
        return of(role, streams.group(1));
    }

    static ClientName of(ClientRole role, String process) {
        int end = process.length() - PROCESS_ID_LENGTH;
        boolean random = end > 0
                && PROCESS_ID.matcher(process).region(end, process.length()).matches();
        return new ClientName(role, process, random ? process.substring(0, end) : process);
    }

    /** Returns whether the name ends with a random process id, so that no other process has the name by accident. */
    boolean isUnique() {
        return stem.length() < process.length();
    }

    /** Returns whether this is the default client id of Kafka's tools. */
    boolean isTool() {
        return TOOL.matcher(process).matches();
    }

    boolean isStreams() {
        return role != ClientRole.OTHER;
    }

    /** Returns the role, user, instance and address under which a client's errors are recorded. */
    Failure.Source source(Client client) {
        String address = client.address().getHostAddress();
        return new Failure.Source(role, client.principal().getName(), instance(client), address);
    }

    private String instance(Client client) {
        if (isUnique()) {
            return Member.instance(process);
        }
        // Behind sidecars, all replicas have the loopback address, and only their pods tell them apart.
        return client.address().isLoopbackAddress()
                ? Member.instance(new Client(process, client.address(), client.principal()), Profile.UNKNOWN)
                : process + " at " + client.address().getHostAddress();
    }
}
