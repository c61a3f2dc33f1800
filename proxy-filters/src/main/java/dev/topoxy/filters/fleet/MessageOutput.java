package dev.topoxy.filters.fleet;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;

/** Writes a summary for {@link MessageInput}, and deflates it. */
final class MessageOutput extends DataOutputStream {

    /** Writes one element of a list. */
    @FunctionalInterface
    interface ElementWriter<T> {
        void write(T element) throws IOException;
    }

    MessageOutput(OutputStream target) {
        super(new BufferedOutputStream(new DeflaterOutputStream(target)));
    }

    <T> void writeList(Collection<T> elements, ElementWriter<T> writer) throws IOException {
        for (T element : elements) {
            writeBoolean(true);
            writer.write(element);
        }
        writeBoolean(false);
    }

    <T> void writeMap(Map<String, T> map, ElementWriter<T> value) throws IOException {
        writeList(map.entrySet(), entry -> {
            writeUTF(entry.getKey());
            value.write(entry.getValue());
        });
    }

    void writeOptionalText(Optional<String> text) throws IOException {
        writeBoolean(text.isPresent());
        if (text.isPresent()) {
            writeUTF(text.get());
        }
    }
}
