package io.github.rollcall.tiers;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Finds out whether a test can start a server or another process, so that no test needs a tag for that. It follows the calls in the
 * bytecode of the tests and the harness, and treats all methods of one name as one. Stand-ins in this process do not count.
 */
final class ServerUse {
    private static final String OWN_PACKAGES = "io/github/rollcall/";
    private static final String INITIALIZER = "<clinit>";
    private static final String CONSTRUCTOR = "<init>";

    private static final Set<Call> STARTS = Set.of(
            new Call("java/lang/ProcessBuilder", "start"),
            new Call("org/openqa/selenium/chrome/ChromeDriver", CONSTRUCTOR),
            new Call("com/github/tomakehurst/wiremock/WireMockServer", CONSTRUCTOR));

    /** The places from which the tests and the harness are loaded. */
    private static final List<String> OWN_CODE = Stream.of(ServerUse.class, ToolRunner.class)
            .map(type ->
                    type.getProtectionDomain().getCodeSource().getLocation().getPath())
            .toList();

    /** A method. The owner is the internal name of its class, with slashes. */
    record Call(String owner, String method) {}

    /** The supertypes of a class, and the calls of each of its methods. */
    private record Code(List<String> supertypes, Map<String, Set<Call>> calls) {}

    /** The cache is shared, because PIT creates a filter for each execution of a test. */
    private static final Map<String, Code> CLASSES = new ConcurrentHashMap<>();

    /** The methods that are known to start nothing. Most tests share their helpers, so later searches skip these methods. */
    private static final Set<Call> START_NOTHING = ConcurrentHashMap.newKeySet();

    /** Returns true if the test, or the set-up of its class, can reach code that starts a server or a process. */
    boolean mayStart(Class<?> testClass, Method test) {
        return search(testClass, test, STARTS::contains, START_NOTHING);
    }

    /** Returns true if the test, or the set-up of its class, can reach a call that matches. */
    boolean mayReach(Class<?> testClass, Method test, Predicate<Call> target) {
        return search(testClass, test, target, new HashSet<>());
    }

    private boolean search(Class<?> testClass, Method test, Predicate<Call> target, Set<Call> deadEnds) {
        Deque<Call> open = new ArrayDeque<>(setUp(testClass));
        open.add(new Call(Type.getInternalName(testClass), test.getName()));
        Set<Call> seen = new HashSet<>(open);
        while (!open.isEmpty()) {
            Call call = open.remove();
            if (target.test(call)) {
                return true;
            }
            if (call.owner().startsWith(OWN_PACKAGES) && !deadEnds.contains(call)) {
                callsOf(call).stream().filter(seen::add).forEach(open::add);
            }
        }
        deadEnds.addAll(seen);
        return false;
    }

    /** Returns the constructors, the lifecycle methods and the possible argument factories that JUnit calls for a test. */
    private static List<Call> setUp(Class<?> testClass) {
        List<Call> calls = new ArrayList<>();
        for (Class<?> outer = testClass; outer != null; outer = outer.getEnclosingClass()) {
            for (Class<?> type = outer; type != Object.class; type = type.getSuperclass()) {
                String owner = Type.getInternalName(type);
                calls.add(new Call(owner, CONSTRUCTOR));
                Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> isLifecycle(method) || isFactory(method))
                        .forEach(method -> calls.add(new Call(owner, method.getName())));
            }
            if (Modifier.isStatic(outer.getModifiers())) {
                break;
            }
        }
        return calls;
    }

    private static boolean isLifecycle(Method method) {
        return Arrays.stream(method.getAnnotations())
                .anyMatch(annotation ->
                        annotation.annotationType().getSimpleName().matches("(Before|After)(Each|All)"));
    }

    private static boolean isFactory(Method method) {
        return Modifier.isStatic(method.getModifiers())
                && method.getParameterCount() == 0
                && method.getReturnType() == Stream.class;
    }

    private Set<Call> callsOf(Call call) {
        Code code = CLASSES.computeIfAbsent(call.owner(), ServerUse::read);
        Set<Call> calls = new HashSet<>(code.calls().getOrDefault(call.method(), Set.of()));
        calls.add(new Call(call.owner(), INITIALIZER));
        code.supertypes().forEach(supertype -> calls.add(new Call(supertype, call.method())));
        if (call.method().equals(CONSTRUCTOR) && call.owner().matches(".*\\$\\d+")) {
            // The methods of an anonymous class are called through its supertype.
            code.calls().keySet().forEach(method -> calls.add(new Call(call.owner(), method)));
        }
        return calls;
    }

    /** Returns no code for a class that belongs to neither the tests nor the harness. */
    private static Code read(String name) {
        Code code = new Code(new ArrayList<>(), new HashMap<>());
        URL file = ServerUse.class.getResource("/" + name + ".class");
        if (file == null || OWN_CODE.stream().noneMatch(file.getPath()::contains)) {
            return code;
        }
        try (InputStream in = file.openStream()) {
            ClassReader reader = new ClassReader(in);
            code.supertypes().add(reader.getSuperName());
            code.supertypes().addAll(List.of(reader.getInterfaces()));
            reader.accept(
                    new ClassVisitor(Opcodes.ASM9) {
                        @Override
                        public MethodVisitor visitMethod(
                                int access, String method, String descriptor, String signature, String[] exceptions) {
                            return new CallCollector(code.calls().computeIfAbsent(method, _ -> new HashSet<>()));
                        }
                    },
                    ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return code;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class CallCollector extends MethodVisitor {
        private final Set<Call> calls;

        CallCollector(Set<Call> calls) {
            super(Opcodes.ASM9);
            this.calls = calls;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            calls.add(new Call(owner, name));
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            calls.add(new Call(owner, INITIALIZER));
        }

        /** Lambdas and method references are arguments of this instruction. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle target) {
                    calls.add(new Call(target.getOwner(), target.getName()));
                }
            }
        }
    }
}
