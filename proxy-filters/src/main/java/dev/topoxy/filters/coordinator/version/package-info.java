/**
 * Works out which topology each application runs. The topology is known from a description that the clients have sent,
 * from a description that a build pipeline has published, or from the traffic. Start at {@link GroupCatalog}.
 */
@NullMarked
package dev.topoxy.filters.coordinator.version;

import org.jspecify.annotations.NullMarked;
