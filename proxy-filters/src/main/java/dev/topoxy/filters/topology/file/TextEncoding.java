package dev.topoxy.filters.topology.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;

/**
 * Detects the encoding of a file with a topology, and decodes it. The file may be UTF-8, or UTF-16 as Windows
 * PowerShell writes it. A byte order mark is optional.
 */
final class TextEncoding {

    /**
     * The character that replaces bytes that cannot be decoded. It is harmless in the log lines around a description.
     */
    static final char INVALID = '\uFFFD';

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** Text that occurs in every topology, in both the text format and JSON. Its bytes reveal the encoding. */
    private static final String WORD = "topolog";

    private static final String WIDE_WORD = "t\0o\0p\0o\0l\0o\0g";

    private TextEncoding() {}

    static String decode(byte[] content) throws TopologyFormatException {
        // A file that was concatenated from several files can have several byte order marks.
        return new String(content, charset(content)).replace(BYTE_ORDER_MARK, "");
    }

    private static Charset charset(byte[] content) throws TopologyFormatException {
        String bytes = new String(content, ISO_8859_1);
        int wide = bytes.indexOf(WIDE_WORD);
        if (wide < 0) {
            return UTF_8;
        }
        if (bytes.contains(WORD)) {
            throw new TopologyFormatException("the file mixes UTF-8 and UTF-16: save it again in one encoding");
        }
        return wide % 2 == 0 ? UTF_16LE : UTF_16BE;
    }
}
