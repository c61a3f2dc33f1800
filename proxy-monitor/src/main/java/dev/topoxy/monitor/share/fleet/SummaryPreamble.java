package dev.topoxy.monitor.share.fleet;

import java.io.IOException;

/**
 * The first fields of a summary: a list of members, a list of rebalances, and a number of processes. No proxy uses
 * their content, because the section {@link SummarySections#MEMBERSHIP} has all of it. But they are part of version 1:
 * each release expects them, and those up to 0.8.0 have filled them.
 */
final class SummaryPreamble {

    private SummaryPreamble() {}

    static void writeEmpty(MessageOutput out) throws IOException {
        out.writeBoolean(false); // end of the members
        out.writeBoolean(false); // end of the rebalances
        out.writeInt(-1); // unknown number of processes
    }

    static void skip(MessageInput in) throws IOException {
        while (in.hasNext()) {
            skipMember(in);
        }
        while (in.hasNext()) {
            skipRebalance(in);
        }
        in.readInt(); // processes
    }

    private static void skipMember(MessageInput in) throws IOException {
        in.readText(); // member id
        in.readText(); // client id
        in.readText(); // address
        in.readOptionalText(); // process id
        in.readOptionalText(); // instance id
        in.readLong(); // last heartbeat
        in.readLong(); // last change of the tasks
        if (in.readBoolean()) {
            in.readList(in::readText); // active tasks
            in.readList(in::readText); // standby tasks
            in.readList(in::readText); // warm-up tasks
        }
    }

    private static void skipRebalance(MessageInput in) throws IOException {
        in.readInt(); // number
        in.readLong(); // time
        in.readText(); // cause
        in.readList(in::readText); // members
        in.readList(in::readText); // instances
        while (in.hasNext()) {
            in.readList(in::readText); // interrupted tasks
            in.readLong(); // from
            in.readLong(); // to
            in.readText(); // reason
        }
    }
}
