package io.github.rollcall.containers;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** A real CoreDNS on the loopback interface that serves one domain from etcd. */
final class CoreDns implements AutoCloseable {
    private static final String MISSING = "CoreDNS is not installed: run tests/servers coredns";

    private final Process process;
    private final int port = Ports.next();

    CoreDns(EtcdServer etcd, String domain, Path folder) throws IOException {
        Path corefile = Files.writeString(
                folder.resolve("Corefile"),
                "%s:%d {\n bind 127.0.0.1\n etcd {\n  endpoint %s\n }\n}\n".formatted(domain, port, etcd.url()));
        process = new ProcessBuilder(program().orElseThrow().toString(), "-conf", corefile.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("coredns.log").toFile())
                .start();
        try {
            await("CoreDNS")
                    .ignoreExceptions()
                    .until(() -> resolve("nothing." + domain, "A").isEmpty());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Skips the test if CoreDNS is missing, and fails it on a CI server. */
    static void mustBeThere() {
        if (!"true".equals(System.getenv("CI"))) {
            assumeTrue(program().isPresent(), MISSING);
        }
        assertTrue(program().isPresent(), MISSING);
    }

    private static Optional<Path> program() {
        return Stream.concat(
                        Stream.of(Servers.cache().resolve("conda/coredns/bin")),
                        Stream.of(System.getenv("PATH").split(":", -1)).map(Path::of))
                .map(folder -> folder.resolve("coredns"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns the records of a type, or none if the name does not exist. */
    @SuppressWarnings("BanJNDI") // The DNS provider only parses records, and the server is the test's own.
    List<String> resolve(String name, String type) throws NamingException {
        Properties settings = new Properties();
        settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.setProperty(Context.PROVIDER_URL, "dns://127.0.0.1:" + port);
        DirContext dns = new InitialDirContext(settings);
        try {
            Attribute records = dns.getAttributes(name, new String[] {type}).get(type);
            return records == null
                    ? List.of()
                    : Collections.list(records.getAll()).stream()
                            .map(Object::toString)
                            .toList();
        } catch (NameNotFoundException e) {
            return List.of();
        } finally {
            dns.close();
        }
    }

    @Override
    public void close() {
        Servers.stop(process);
    }
}
