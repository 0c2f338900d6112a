package io.github.rollcall.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Sends datagrams to systemd through the C library, because the JDK has no AF_UNIX datagram sockets. It is loaded only if systemd
 * expects notifications. The constants and types are those of Linux on amd64 and arm64. Thread-safe.
 */
@NullMarked
@SuppressWarnings("restricted")
final class SystemdSocket {
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
    private static final int MSG_NOSIGNAL = 0x4000;

    private static final Linker.Option SAVE_ERRNO = Linker.Option.captureCallState("errno");
    private static final MethodHandle SOCKET =
            function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), SAVE_ERRNO);
    private static final MethodHandle SENDTO = function(
            "sendto",
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
            SAVE_ERRNO);

    /** The descriptor stays open, so that a process without free descriptors can still notify the watchdog. */
    private static int descriptor = -1;

    private SystemdSocket() {}

    static void send(String path, byte[] message) throws IOException {
        // An address is the family followed by the path. An abstract path starts with a null byte, others end with one.
        String name = path.startsWith("@") ? path.replaceFirst("@", "\0") : path + "\0";
        byte[] address = ("\1\0" + name).getBytes(StandardCharsets.UTF_8);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            long sent = (long) SENDTO.invokeExact(
                    state,
                    open(state),
                    arena.allocateFrom(JAVA_BYTE, message),
                    (long) message.length,
                    MSG_NOSIGNAL,
                    arena.allocateFrom(JAVA_BYTE, address),
                    address.length);
            if (sent < 0) {
                throw failure(state);
            }
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a C function cannot throw a checked exception", e);
        }
    }

    private static synchronized int open(MemorySegment state) throws Throwable {
        if (descriptor < 0) {
            descriptor = (int) SOCKET.invokeExact(state, AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
        }
        if (descriptor < 0) {
            throw failure(state);
        }
        return descriptor;
    }

    private static IOException failure(MemorySegment state) throws Throwable {
        int errno =
                state.get(JAVA_INT, Linker.Option.captureStateLayout().byteOffset(PathElement.groupElement("errno")));
        MemorySegment text = (MemorySegment)
                function("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT)).invokeExact(errno);
        return new IOException(text.reinterpret(Long.MAX_VALUE).getString(0));
    }

    private static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }
}
