import io.github.rollcall.tool.TextTable;
import picocli.CommandLine.Help.Ansi;

/** What a person sees: coloured in a terminal, plain elsewhere, where {@code NO_COLOR} is set or TERM is dumb. */
final class Page {
    static final String BOLD = "1";
    static final String DIM = "2";
    static final String GREEN = "32";
    static final String YELLOW = "33";
    static final String CYAN = "1;36";

    private final boolean coloured = Ansi.AUTO.enabled() && !"dumb".equals(System.getenv("TERM"));

    String paint(String code, String text) {
        return coloured ? "\033[" + code + "m" + text + "\033[0m" : text;
    }

    synchronized void print(String line) {
        System.out.println(line);
    }

    /** Prints the start of a line, which the next {@link #print} completes. */
    synchronized void begin(String text) {
        System.out.print(text);
        System.out.flush();
    }

    void heading(String text) {
        print("\n" + paint(CYAN, text) + "\n" + paint(DIM, "-".repeat(text.length())));
    }

    /** A paragraph in lines of at most 79 characters; what stands in backticks is bold in a terminal. */
    void text(String paragraph) {
        String lines = paragraph.replaceAll("(.{1,79})( |$)", "$1\n").stripTrailing();
        print("\n" + (coloured ? lines.replaceAll("`([^`]*)`", "\033[1m$1\033[0m") : lines));
    }

    /** A command as a person on that node types it. */
    void command(Node node, String command) {
        print("\n" + paint(GREEN, node.name() + " $ ") + paint(BOLD, command));
    }

    void output(String line) {
        print("    " + line);
    }

    void exit(int code) {
        if (code != 0) {
            output(paint(DIM, "(exit code " + code + ")"));
        }
    }

    void table(TextTable table) {
        print("\n" + table.toString().stripTrailing().indent(2).stripTrailing());
    }

    void warn(String text) {
        print("\n" + paint(YELLOW, text));
    }
}
