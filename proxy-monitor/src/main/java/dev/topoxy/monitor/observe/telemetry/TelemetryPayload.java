package dev.topoxy.monitor.observe.telemetry;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** The undecoded metrics in one PushTelemetry request, which may be compressed with gzip. */
@SuppressWarnings("ArrayRecordComponent") // Payloads are not compared.
record TelemetryPayload(byte[] bytes, boolean compressed) {

    static final byte UNCOMPRESSED = 0;

    /** The id of the only compression type that clients are asked to use. It needs no native library. */
    static final byte GZIP = 1;

    /** Returns a stream of the uncompressed metrics, which must be closed to release native memory. */
    InputStream open() throws IOException {
        InputStream raw = new ByteArrayInputStream(bytes);
        return compressed && bytes.length > 0 ? new GZIPInputStream(raw) : raw;
    }
}
