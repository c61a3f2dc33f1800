/** The settings of one proxied cluster: its listeners, description store, deployments and client metrics. */
@NullMarked
package dev.topoxy.app.config.cluster;

import org.jspecify.annotations.NullMarked;
