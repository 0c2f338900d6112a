package io.github.rollcall.process;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Sends datagrams to systemd through the C library, because the JDK has no AF_UNIX datagram sockets. This is the only
 * class that needs JNA, and it is loaded only if systemd expects notifications.
 */
@NullMarked
final class SystemdSocket {
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int SOCKET;

    static {
        Native.register(SystemdSocket.class, "c");
        SOCKET = socket(AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
    }

    private SystemdSocket() {}

    private static native int socket(int domain, int type, int protocol) throws LastErrorException;

    private static native long sendto(int fd, byte[] data, long length, int flags, byte[] address, int addressLength)
            throws LastErrorException;

    static void send(String path, byte[] message) throws IOException {
        // An address is the family followed by the path. An abstract path starts with a null byte, others end with one.
        String name = path.startsWith("@") ? path.replaceFirst("@", "\0") : path + "\0";
        byte[] address = ("\1\0" + name).getBytes(StandardCharsets.UTF_8);
        try {
            sendto(SOCKET, message, message.length, MSG_NOSIGNAL, address, address.length);
        } catch (LastErrorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
