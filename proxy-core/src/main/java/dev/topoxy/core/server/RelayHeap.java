package dev.topoxy.core.server;

import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.HeapShare;

/**
 * The bounded parts of the heap that the proxy uses to relay traffic.
 *
 * @param connections the heap for connections and their pending requests
 * @param requests the heap for decoded requests, and for other data that filters hold while they handle a request
 * @param observers the heap for the copies of frames that are made for observers, which watch the traffic
 */
public record RelayHeap(HeapShare connections, DecodeBudget requests, HeapShare observers) {}
