package io.github.rollcall.tiers;

import io.github.rollcall.harness.Library;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Selects the tests of the module in the property {@code rollcall.module}. JUnit finds this filter as a service.
 *
 * <p>A test belongs to a module if it is in one of the module's packages, or has the module's name as a tag. It also belongs to each
 * tool that the name of its class or method contains.
 */
public final class ModuleFilter implements PostDiscoveryFilter {
    private final Optional<Path> module;

    public ModuleFilter() {
        this(Optional.ofNullable(System.getProperty("rollcall.module")));
    }

    ModuleFilter(Optional<String> name) {
        module = name.map(wanted -> Library.modules().stream()
                .filter(folder -> folder.endsWith(wanted))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no module " + wanted)));
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(module.isEmpty()
                || !(test.getSource().orElse(null) instanceof MethodSource method)
                || belongsTo(module.get(), test, method));
    }

    private static boolean belongsTo(Path folder, TestDescriptor test, MethodSource method) {
        String name = folder.getFileName().toString();
        String topPackage = method.getClassName().split("\\.", -1)[3];
        return Files.isDirectory(folder.resolve("src/main/java/io/github/rollcall/" + topPackage))
                || test.getTags().contains(TestTag.create(name))
                || (folder.getParent().endsWith("tools")
                        && CoreList.entryOf(method).toLowerCase(Locale.ROOT).contains(name.replace("-", "")));
    }
}
