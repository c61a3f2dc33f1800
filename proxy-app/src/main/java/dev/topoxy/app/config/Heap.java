package dev.topoxy.app.config;

import dev.topoxy.core.limit.HeapPart;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.monitor.share.fleet.Mode;
import java.util.List;

/**
 * Divides the Java heap into budgets, called heap shares. Each share limits the memory of one part of the proxy, and a
 * {@link HeapPart} can divide it further. All shares together take 67 % of the heap. The rest is for the program
 * itself, for garbage, and for work that needs no budget because its threads and its input size are limited.
 *
 * @param connections connections with their filters and pending requests
 * @param requests the data that filters hold while they handle a request: the request, the broker's responses and
 *     topology descriptions
 * @param observers copies of the requests and responses that the monitoring code inspects
 * @param backlog traffic that event loops have recorded, and that the monitor has not processed yet
 * @param coordinator streams groups, pending requests for their topology descriptions, and changed topologies that wait
 *     to be deployed
 * @param groups the monitored groups, with their members, offsets and problems
 * @param verdicts the results of the last periodic diagnosis of applications, which the API, metrics and webhooks read
 * @param store topology descriptions that are stored in memory, and the index of descriptions in a directory or topic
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

    /** The part of the admin port's share that caches the layouts of topology diagrams. */
    public static final HeapPart DRAWINGS = new HeapPart("drawings", "admin", 12);

    /** Divides a heap of the given size in bytes for the default mode, {@code gateway}. */
    public static Heap of(long bytes) {
        return of(bytes, Mode.GATEWAY);
    }

    /**
     * Divides a heap of the given size in bytes. In the mode {@code viewer}, the proxy relays no clients, so most of
     * the memory for clients goes to monitoring instead.
     */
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
