package io.github.rollcall.install;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Creates a minimal 64-bit ELF file, with one section for the needed versions and one for their names. */
final class ElfSample {
    private static final int ENTRY = 64;

    private ElfSample() {}

    static byte[] needing(String... versions) {
        byte[] names = ("\0" + String.join("\0", versions) + "\0").getBytes(StandardCharsets.US_ASCII);
        ByteBuffer file = ByteBuffer.allocate(3 * ENTRY + names.length).order(ByteOrder.LITTLE_ENDIAN);
        file.put(new byte[] {0x7f, 'E', 'L', 'F', 2, 1});
        // The header has the position, the entry size and the length of the table of sections.
        file.putLong(0x28, ENTRY).putShort(0x3a, (short) ENTRY).putShort(0x3c, (short) 2);
        // The first section has the type SHT_GNU_verneed, and links to the second one, which is a string table.
        file.putInt(ENTRY + 4, 0x6ffffffe).putInt(ENTRY + 0x28, 1);
        file.putInt(2 * ENTRY + 4, 3).putLong(2 * ENTRY + 0x18, 3 * ENTRY).putLong(2 * ENTRY + 0x20, names.length);
        return file.put(3 * ENTRY, names).array();
    }
}
