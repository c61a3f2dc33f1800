/**
 * Reads record batches with bounded memory, whatever their content and codec: those of Topoxy's own topics, and those
 * that {@code topoxy check-copy} checks.
 *
 * <p>Kafka's consumer is not enough for topics that many teams write to. It allocates whatever size a compressed record
 * declares, it never gets past a batch that it cannot read, and three of its four codecs need native libraries, which it
 * unpacks to a writable directory. {@link dev.topoxy.filters.description.store.kafka.batch.BoundedConsumer} therefore
 * makes the consumer use {@code BatchReader}, whose codecs are plain Java and are only loaded when a batch needs them.
 */
@NullMarked
package dev.topoxy.filters.description.store.kafka.batch;

import org.jspecify.annotations.NullMarked;
