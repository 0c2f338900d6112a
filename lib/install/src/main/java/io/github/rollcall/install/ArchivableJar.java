package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

/**
 * A jar whose classes a {@link ClassArchive} can take. The JVM keeps no class in it whose file is in a format older than Java
 * 6's, without the tables by which the JVM verifies a class at once: picocli's are, all of them. ASM writes them anew in Java
 * 7's format; what they do stays the same.
 */
final class ArchivableJar {
    private static final String OLD = "picocli-\\d.*";

    private ArchivableJar() {}

    /**
     * The jar's bytes: as they are, or with its old classes in the newer format.
     *
     * @throws RollcallException with {@link ExitCode#DATA} where the jar is damaged
     */
    static byte[] read(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return jar.getFileName().toString().matches(OLD) ? rewritten(zip) : Files.readAllBytes(jar);
        } catch (ZipException e) {
            throw new RollcallException(
                    ExitCode.DATA,
                    jar + " is damaged: " + e.getMessage() + "; delete it, and JBang fetches it again",
                    e);
        }
    }

    private static byte[] rewritten(ZipFile zip) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes)) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (ZipEntry entry : Collections.list(zip.entries())) {
                byte[] content = zip.getInputStream(entry).readAllBytes();
                ZipEntry copy = new ZipEntry(entry.getName());
                // The same jar comes to the same bytes.
                copy.setTime(entry.getTime());
                out.putNextEntry(copy);
                out.write(entry.getName().endsWith(".class") ? inNewerFormat(content) : content);
            }
        }
        return bytes.toByteArray();
    }

    private static byte[] inNewerFormat(byte[] old) {
        // Looks up which classes have which superclass: in the picocli that runs this, of the same version.
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
        ClassVisitor version = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public void visit(int is, int access, String name, String signature, String base, String[] interfaces) {
                super.visit(Math.max(is, Opcodes.V1_7), access, name, signature, base, interfaces);
            }
        };
        try {
            new ClassReader(old).accept(version, 0);
            return writer.toByteArray();
        } catch (RuntimeException | LinkageError e) {
            // It refers to a class that is not there (Groovy's): it starts slowly, as it is.
            return old;
        }
    }
}
