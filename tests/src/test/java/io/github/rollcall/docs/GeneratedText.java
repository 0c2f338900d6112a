package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What code or servers know, and a page repeats: {@code tests/run -Dtest=CLASS -Drollcall.docs=write} writes it anew. */
public final class GeneratedText {
    private GeneratedText() {}

    /** Whether the pages are to be written, not only compared. */
    public static boolean isToBeWritten() {
        return "write".equals(System.getProperty("rollcall.docs"));
    }

    /** Holds that a page is what it was generated to be. @param by the test that does so */
    public static void hold(Path page, String generated, Class<?> by) throws IOException {
        String text = Files.readString(page);
        if (isToBeWritten()) {
            Files.writeString(page, generated);
        }
        assertThat(text)
                .as("tests/run -Dtest=%s -Drollcall.docs=write", by.getSimpleName())
                .isEqualTo(generated);
    }

    /** The same of what stands between {@code <!-- NAME -->} and {@code <!-- end -->}. @param table lines, each with its end */
    public static void hold(Path page, String name, String table, Class<?> by) throws IOException {
        String begin = "<!-- " + name + " -->\n";
        String end = "<!-- end -->";
        String generated = Pattern.compile(begin + ".*?" + end, Pattern.DOTALL)
                .matcher(Files.readString(page))
                .replaceFirst(Matcher.quoteReplacement(begin + table + end));
        hold(page, generated, by);
    }
}
