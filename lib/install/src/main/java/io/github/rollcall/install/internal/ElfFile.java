package io.github.rollcall.install.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** Reads single sections of a native file, because the whole file can be larger than the heap. The offsets are those of elf(5). */
@NullMarked
record ElfFile(Source source) {
    /** Opens a file, or an entry of a jar, at its start. */
    interface Source {
        InputStream open() throws IOException;
    }

    private static final int HEADER_BYTES = 64;
    private static final int SHT_GNU_VERNEED = 0x6ffffffe;

    /** Returns the string table with the names of the needed symbol versions. It is empty for a file that is not ELF or needs none. */
    String dynamicStrings() throws IOException {
        ByteBuffer header = ByteBuffer.wrap(read(0, HEADER_BYTES));
        if (header.limit() < HEADER_BYTES || header.getInt(0) != 0x7f454c46) {
            return "";
        }
        boolean is64Bit = header.get(4) == 2;
        header.order(header.get(5) == 2 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        long tableOffset = is64Bit ? header.getLong(0x28) : header.getInt(0x20);
        int entryBytes = header.getChar(is64Bit ? 0x3a : 0x2e);
        int entries = header.getChar(is64Bit ? 0x3c : 0x30);
        ByteBuffer sections =
                ByteBuffer.wrap(read(tableOffset, entries * entryBytes)).order(header.order());
        for (int entry = 0; entry < sections.limit(); entry += entryBytes) {
            if (sections.getInt(entry + 4) == SHT_GNU_VERNEED) {
                int linked = sections.getInt(entry + (is64Bit ? 0x28 : 0x18)) * entryBytes;
                long offset = is64Bit ? sections.getLong(linked + 0x18) : sections.getInt(linked + 0x10);
                long bytes = is64Bit ? sections.getLong(linked + 0x20) : sections.getInt(linked + 0x14);
                return new String(read(offset, Math.toIntExact(bytes)), StandardCharsets.ISO_8859_1);
            }
        }
        return "";
    }

    private byte[] read(long offset, int bytes) throws IOException {
        try (InputStream file = source.open()) {
            file.skipNBytes(offset);
            return file.readNBytes(bytes);
        }
    }
}
