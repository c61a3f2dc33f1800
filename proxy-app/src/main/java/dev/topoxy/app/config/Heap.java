package dev.topoxy.app.config;

import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.List;

/**
 * Divides the Java heap into shares, each of which bounds the memory of one part of the proxy. All shares together take
 * 67 % of the heap, and a {@link HeapPart} divides a share further. The rest is for the program, for garbage, and for
 * work whose memory is bounded by its number of threads and the size of its input.
 *
 * @param connections connections with their filters and pending requests
 * @param requests what filters hold while they handle a request: the request, the broker's responses and descriptions
 * @param observers copies of the frames that observers get
 * @param backlog what event loops have seen, until the monitor applies it
 * @param coordinator streams groups, requests for their descriptions, and waiting versions
 * @param groups the monitor's groups, with their members, offsets and problems
 * @param verdicts the results of the last diagnosis, which all readers get
 * @param store descriptions that are stored in memory, and the index of those in a directory or topic
 * @param telemetry metrics that clients have reported, and their recent history
 * @param admin requests to the admin port, and its caches
 */
public record Heap(
        HeapShare connections,
        HeapShare requests,
        HeapShare observers,
        HeapShare backlog,
        HeapShare coordinator,
        HeapShare groups,
        HeapShare verdicts,
        HeapShare store,
        HeapShare telemetry,
        HeapShare admin) {

    /** The cache of diagrams. */
    public static final HeapPart DRAWINGS = new HeapPart("drawings", "admin", 12);

    /** Divides a heap of the given size in bytes for a gateway. */
    public static Heap of(long bytes) {
        return of(bytes, Mode.GATEWAY);
    }

    /** Divides a heap of the given size in bytes. A viewer has no clients, and uses their part for applications. */
    public static Heap of(long bytes, Mode mode) {
        long percent = bytes / 100;
        boolean viewer = mode == Mode.VIEWER;
        return new Heap(
                new HeapShare(
                        "connections",
                        (viewer ? 1 : 12) * percent,
                        "New connections are closed, or replace those of clients that have not logged in"),
                new HeapShare("requests", (viewer ? 1 : 16) * percent, "Large requests wait, or get a retriable error"),
                new HeapShare("observers", percent, "Large requests are relayed, but not observed"),
                new HeapShare("backlog", 3 * percent, "The busiest connections are relayed, but not observed"),
                new HeapShare(
                        "coordinator",
                        (viewer ? 1 : 5) * percent,
                        "Descriptions and deployments of some groups may be delayed"),
                new HeapShare(
                        "groups",
                        (viewer ? 28 : 10) * percent,
                        "Groups and members may be missing until their next heartbeat"),
                new HeapShare(
                        "verdicts", (viewer ? 8 : 4) * percent, "Some applications show nothing but their problems"),
                new HeapShare("store", 6 * percent, "Descriptions of new groups are rejected"),
                new HeapShare("telemetry", (viewer ? 12 : 4) * percent, "The metrics of some clients are missing"),
                new HeapShare("admin", 6 * percent, "Large requests to the admin port get status 503"));
    }

    public List<HeapShare> shares() {
        return List.of(
                connections, requests, observers, backlog, coordinator, groups, verdicts, store, telemetry, admin);
    }

    /** Returns the effect and the fix for each share that has been full during the last minute. */
    public List<String> shortages() {
        return shares().stream().flatMap(share -> share.shortage().stream()).toList();
    }
}
