package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * A jar whose classes a {@link ClassArchive} can take. The JVM keeps no class in it whose file is in a format older than Java
 * 6's, without the tables by which the JVM verifies a class at once: picocli's are, all of them. They are written anew in Java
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
        // The stack maps need the superclasses, which are looked up in the picocli that runs this, of the same version.
        ClassFile files = ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
        ClassTransform version = (builder, element) -> builder.with(
                element instanceof ClassFileVersion given && given.majorVersion() < ClassFile.JAVA_7_VERSION
                        ? ClassFileVersion.of(ClassFile.JAVA_7_VERSION, 0)
                        : element);
        try {
            // A method gets stack maps only if its code is transformed.
            return files.transformClass(
                    files.parse(old),
                    version.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
        } catch (IllegalArgumentException _) {
            // It refers to a class that is not there (Groovy's): it starts slowly, as it is.
            return old;
        }
    }
}
