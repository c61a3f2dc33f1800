/**
 * Store for several proxies. It keeps descriptions in a compacted topic that every proxy reads completely. Any proxy
 * can therefore return the description of any group.
 */
@NullMarked
package dev.topoxy.filters.description.store.kafka;

import org.jspecify.annotations.NullMarked;
