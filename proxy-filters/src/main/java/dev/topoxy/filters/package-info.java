/**
 * The features of the proxy, built on the filters and observers of {@code dev.topoxy.core.filter}. Start at the package
 * {@code coordinator} for KIP-1331 and deployments, or at {@code monitor} for the state of applications. {@link
 * ClusterModel} joins the two.
 */
@NullMarked
package dev.topoxy.filters;

import org.jspecify.annotations.NullMarked;
