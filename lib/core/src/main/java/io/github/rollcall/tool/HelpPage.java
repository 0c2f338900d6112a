package io.github.rollcall.tool;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Lays out {@code --help}: the usage, the examples, the description, each {@code @ArgGroup} that has a heading, the tool's own
 * options, and then each {@code @Mixin} with its heading and footer. Own options that have an {@code order} are the common ones
 * and come first.
 */
@NullMarked
final class HelpPage extends Help {
    /** The headings of the groups that the tools share. They follow all other groups, in this order. */
    private static final List<String> SHARED_GROUPS =
            List.of("Checking the set-up:%n", "Monitoring:%n", "This instance:%n", "AWS:%n", "etcd:%n", "Log:%n");

    HelpPage(CommandSpec command, ColorScheme colors) {
        super(command, colors);
    }

    @Override
    public String optionList() {
        List<OptionSpec> own = new ArrayList<>(commandSpec().options());
        modes().forEach(modes -> own.removeAll(modes.options()));
        // A group without a heading is the tool's own.
        List<CommandSpec> groups = commandSpec().mixins().values().stream()
                .filter(mixin -> !mixin.usageMessage().optionListHeading().isEmpty())
                .sorted(Comparator.comparingInt(
                        mixin -> SHARED_GROUPS.indexOf(mixin.usageMessage().optionListHeading())))
                .toList();
        groups.forEach(mixin -> own.removeIf(option -> mixin.optionsMap().containsKey(option.longestName())));
        own.sort(Comparator.comparingInt(HelpPage::rank));
        return list(own) + groups.stream().map(this::group).collect(Collectors.joining());
    }

    /** Puts the modes before the heading of the options. */
    @Override
    public String optionListHeading(Object... parameters) {
        return modes().map(modes -> createHeading("%n" + modes.heading()) + list(modes.options()))
                        .collect(Collectors.joining())
                + super.optionListHeading(parameters);
    }

    private Stream<ArgGroupSpec> modes() {
        return commandSpec().argGroups().stream().filter(group -> group.heading() != null);
    }

    /** Puts the common options first, and --help and --version last. */
    private static int rank(OptionSpec option) {
        if (option.usageHelp() || option.versionHelp()) {
            return Integer.MAX_VALUE;
        }
        boolean isCommon = option.order() >= 0 && !(option.userObject() instanceof Method);
        return isCommon ? option.order() : Integer.MAX_VALUE - 1;
    }

    @Override
    public String synopsis(int headingLength) {
        if (!hasExamples()) {
            return super.synopsis(headingLength);
        }
        UsageMessageSpec usage = commandSpec().usageMessage();
        return super.synopsis(headingLength)
                + super.footerHeading()
                + Arrays.stream(usage.footer())
                        .flatMap(line -> String.format(line, new Object[0]).lines())
                        .map(line -> HelpExample.wrap(line, usage.width()))
                        .collect(Collectors.joining());
    }

    /** Puts one blank line before the description. The next heading starts with a blank line of its own. */
    @Override
    public String description(Object... parameters) {
        String text = super.description(parameters).stripTrailing().replaceFirst("^\\R+", "");
        return text.isEmpty() ? "" : System.lineSeparator() + text + System.lineSeparator();
    }

    @Override
    public String footerHeading(Object... parameters) {
        return hasOwnFooter() && !hasExamples() ? super.footerHeading(parameters) : "";
    }

    @Override
    public String footer(Object... parameters) {
        return hasOwnFooter() && !hasExamples() ? super.footer(parameters) : "";
    }

    /** An indented footer consists of examples. Any other footer is prose, and stays at the end. */
    private boolean hasExamples() {
        return hasOwnFooter()
                && Arrays.stream(commandSpec().usageMessage().footer()).allMatch(line -> line.startsWith(" "));
    }

    /** picocli gives a command without a footer the footer of one of its mixins, which is a list of variables. */
    private boolean hasOwnFooter() {
        String[] footer = commandSpec().usageMessage().footer();
        return footer.length > 0
                && commandSpec().mixins().values().stream()
                        .filter(mixin ->
                                !mixin.usageMessage().optionListHeading().isEmpty())
                        .noneMatch(mixin -> Arrays.equals(mixin.usageMessage().footer(), footer));
    }

    private String group(CommandSpec mixin) {
        // The options are taken from the command, which may give them other defaults.
        List<OptionSpec> options = mixin.options().stream()
                .map(option -> commandSpec().findOption(option.longestName()))
                .toList();
        UsageMessageSpec usage = mixin.usageMessage();
        return createHeading("%n" + usage.optionListHeading())
                + list(options)
                + createHeading(usage.footer().length == 0 ? "" : String.join("%n", usage.footer()) + "%n");
    }

    private String list(List<OptionSpec> options) {
        Layout layout = createDefaultLayout();
        layout.addOptions(inStableOrder(options), createDefaultParamLabelRenderer());
        return layout.toString();
    }

    /** The JVM lists fields as declared, but methods in any order. Those are sorted by {@code order}, then by name. */
    private static List<OptionSpec> inStableOrder(List<OptionSpec> options) {
        List<OptionSpec> sorted = new ArrayList<>(options);
        int start = 0;
        for (int end = 0; end <= sorted.size(); end++) {
            if (end == sorted.size() || !(sorted.get(end).userObject() instanceof Method)) {
                sorted.subList(start, end)
                        .sort(Comparator.comparingInt(OptionSpec::order).thenComparing(OptionSpec::longestName));
                start = end + 1;
            }
        }
        return sorted;
    }
}
