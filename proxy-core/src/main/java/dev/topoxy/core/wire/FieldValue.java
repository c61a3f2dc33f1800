package dev.topoxy.core.wire;

import org.apache.kafka.common.Uuid;

/** A field that a {@link FieldReader} has just read. Call the method that matches its type in Kafka's schema. */
public interface FieldValue {
    /** Returns the field's path, as in its {@link FieldSelection}. */
    String path();

    /** Returns an integer or a boolean. For records and bytes, returns their size, or -1 for null. */
    long number();

    /** Returns the first 500 bytes of a string, or an empty one for null. */
    String text();

    Uuid uuid();
}
