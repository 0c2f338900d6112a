package io.github.rollcall.architecture;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** A source file of the project as the compiler reads it. */
record Parsed(CompilationUnitTree unit, DocTrees trees) {
    /** Parses the given Java files. */
    static List<Parsed> all(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            JavacTask parser = (JavacTask)
                    compiler.getTask(null, files, null, List.of(), null, files.getJavaFileObjectsFromPaths(sources));
            DocTrees trees = DocTrees.instance(parser);
            List<Parsed> parsed = new ArrayList<>();
            parser.parse().forEach(unit -> parsed.add(new Parsed(unit, trees)));
            return parsed;
        }
    }

    /** The Java files below a folder of the project. */
    static List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(ToolRunner.root().resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        }
    }
}
