package dev.topoxy.core.filter;

import dev.topoxy.core.wire.FetchedBatchSummary;
import dev.topoxy.core.wire.Field;
import org.apache.kafka.common.Uuid;

/**
 * The values that a {@link FieldObserver} can read from one request and its response: the selected fields that have
 * passed the proxy so far. A field within an array has the value of the current element. During the response, only
 * those fields of the request remain available that are outside of arrays.
 *
 * <p>An exchange is only valid during a call to an observer. Its methods allocate nothing, unless they say so.
 */
public interface Exchange {
    short version();

    /** Returns whether this version has the field. */
    boolean has(Field field);

    /**
     * Returns an integer or a boolean, or the high bits of a UUID. For strings, bytes, records and arrays, returns the
     * length, or -1 for null. Returns 0 if this version does not have the field. After an element of an array of
     * numbers, returns that element.
     */
    long number(Field field);

    /** Returns the low bits of a UUID. */
    long lowBits(Field field);

    /** Returns a UUID as a new object. */
    default Uuid uuid(Field field) {
        return new Uuid(number(field), lowBits(field));
    }

    /** Returns the first 500 bytes of a string, or an empty one for null. Allocates if the text has changed. */
    String text(Field field);

    /** Returns whether a string is the given ASCII text. */
    boolean textEquals(Field field, String text);

    /** Returns the {@link String#hashCode} of a string of ASCII characters. */
    int textHash(Field field);

    /** Returns the batches of the current partition of a Fetch response. */
    FetchedBatchSummary batches();
}
