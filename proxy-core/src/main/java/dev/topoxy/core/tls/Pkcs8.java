package dev.topoxy.core.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Wraps the older formats of private keys in PKCS8 (RFC 5208), because the JDK reads only that format. All input is
 * DER-encoded.
 */
final class Pkcs8 {

    private static final byte OCTET_STRING = 0x04;
    private static final byte SEQUENCE = 0x30;
    private static final byte CURVE_FIELD = (byte) 0xA0;

    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_WITHOUT_PARAMETERS = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] EC_PUBLIC_KEY = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8() {}

    /** Wraps an {@code RSA PRIVATE KEY}. */
    static byte[] ofPkcs1(byte[] key) {
        return wrap(element(SEQUENCE, RSA_WITHOUT_PARAMETERS), key);
    }

    /** Wraps an {@code EC PRIVATE KEY} (RFC 5915). Returns empty if the key is malformed or does not name its curve. */
    static Optional<byte[]> ofSec1(byte[] key) {
        return curve(key).map(curve -> wrap(element(SEQUENCE, EC_PUBLIC_KEY, curve), key));
    }

    private static byte[] wrap(byte[] algorithm, byte[] key) {
        return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
    }

    private static Optional<byte[]> curve(byte[] key) {
        try {
            ByteBuffer outer = ByteBuffer.wrap(key);
            ByteBuffer fields = ByteBuffer.wrap(outer.get() == SEQUENCE ? readContent(outer) : new byte[0]);
            while (fields.hasRemaining()) {
                byte tag = fields.get();
                byte[] content = readContent(fields);
                if (tag == CURVE_FIELD) {
                    return Optional.of(content);
                }
            }
            return Optional.empty();
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    /** Reads a length and the content that follows it. */
    private static byte[] readContent(ByteBuffer in) {
        int first = Byte.toUnsignedInt(in.get());
        int length = first < 0x80 ? first : 0;
        for (int more = first - 0x80; more > 0 && length <= in.remaining(); more--) {
            length = length << 8 | Byte.toUnsignedInt(in.get());
        }
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }

    private static byte[] element(byte tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        var out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = 1;
        if (length >= 0x80) {
            lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
            out.write(0x80 | lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >> (8 * i));
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
