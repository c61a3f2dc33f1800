/**
 * Replaces the broker addresses in responses, so clients always connect through the proxy. {@code AddressBook} knows
 * the addresses, and {@code AddressRewriters} creates a rewriter for each response: {@code NodeEndpointsRewriter} for
 * Fetch and Produce, {@code MetadataRewriter} for Metadata, and others.
 *
 * <p>Each broker has its own port or host name on the proxy, which leads only to that broker. Until the proxy knows the
 * broker's address, it connects the client to a bootstrap server, which handles logins and metadata requests. If the
 * client sends any other request, the proxy looks up the broker's address and closes the connection. The client then
 * reconnects and reaches the right broker.
 *
 * <p>All ports lead to the same cluster, which is recognized by its id alone. If the bootstrap servers lead to several
 * clusters, {@code KnownCluster} chooses one of them, and keeps new clients from it once the bootstrap servers have left
 * it. Two rules decide what happens to open connections:
 *
 * <ul>
 *   <li><b>A connection that works is left alone</b>, whatever another connection has reported about its node or its
 *       cluster. A new address only applies to new connections. A connection that has reached the wrong node does not
 *       work, and is closed.
 *   <li><b>A connection that is silent proves nothing.</b> Only a response keeps clients with a cluster. An idle
 *       connection looks like a dead one, so {@code ClusterSearch} sends it a request.
 * </ul>
 */
@NullMarked
package dev.topoxy.core.address;

import org.jspecify.annotations.NullMarked;
