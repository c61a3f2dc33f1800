package dev.topoxy.core.server;

import dev.topoxy.core.limit.DecodeBudget;
import dev.topoxy.core.limit.HeapShare;

/**
 * The shares of the heap that the relay uses.
 *
 * @param connections for connections and their pending requests
 * @param requests for what filters hold while they handle a request
 * @param observers for the copies of frames that observers get
 */
public record RelayHeap(HeapShare connections, DecodeBudget requests, HeapShare observers) {}
