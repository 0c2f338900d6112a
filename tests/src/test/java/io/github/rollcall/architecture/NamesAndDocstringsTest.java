package io.github.rollcall.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePathScanner;
import io.github.rollcall.compatibility.LibraryApi;
import io.github.rollcall.harness.Library;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.lang.model.element.Modifier;
import org.junit.jupiter.api.Test;

/** What others use is explained where it stands. */
class NamesAndDocstringsTest {
    @Test
    void whatIsPublicHasADocstring() throws IOException {
        List<String> undocumented = new ArrayList<>();
        for (Parsed source : Parsed.all(Library.sources())) {
            new TreePathScanner<Void, Boolean>() {
                @Override
                public Void visitClass(ClassTree type, Boolean outerIsPublic) {
                    boolean isPublic = outerIsPublic && isPublic(type.getModifiers());
                    check(isPublic, type.getSimpleName());
                    return super.visitClass(type, isPublic);
                }

                @Override
                public Void visitMethod(MethodTree method, Boolean typeIsPublic) {
                    check(typeIsPublic && isPublic(method.getModifiers()) && !overrides(method), method.getName());
                    return null;
                }

                private boolean isPublic(ModifiersTree modifiers) {
                    return modifiers.getFlags().contains(Modifier.PUBLIC)
                            || getCurrentPath().getParentPath().getLeaf().getKind() == Tree.Kind.INTERFACE;
                }

                private void check(boolean isPublic, Object name) {
                    if (isPublic && source.trees().getDocComment(getCurrentPath()) == null) {
                        undocumented.add(source.unit().getSourceFile().getName() + " " + name);
                    }
                }
            }.scan(source.unit(), LibraryApi.has(typeOf(source)));
        }
        assertThat(undocumented).isEmpty();
    }

    private static String typeOf(Parsed source) {
        String file = source.unit().getSourceFile().getName();
        return source.unit().getPackageName() + "." + file.replaceAll(".*/|\\.java$", "");
    }

    private static boolean overrides(MethodTree method) {
        return method.getModifiers().getAnnotations().stream()
                .anyMatch(
                        annotation -> annotation.getAnnotationType().toString().equals("Override"));
    }
}
