/**
 * Replaces the broker addresses in responses, so clients always connect through the proxy. {@code AddressBook} knows
 * the addresses, and {@code AddressRewriters} creates a rewriter for each response: {@code NodeEndpointsRewriter} for
 * Fetch and Produce, {@code MetadataRewriter} for Metadata, and others.
 *
 * <p>The port of a node only leads to that node. Until the node's address is known, a bootstrap server handles logins
 * and requests for metadata. Any other request makes the proxy look up the address and close the connection.
 *
 * <p>All ports lead to one cluster. {@code KnownCluster} decides which, if addresses lead to several.
 */
@NullMarked
package dev.topoxy.core.address;

import org.jspecify.annotations.NullMarked;
