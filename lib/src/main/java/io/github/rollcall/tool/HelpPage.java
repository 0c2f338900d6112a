package io.github.rollcall.tool;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** What {@code --help} prints: the tool's own options, then each {@code @Mixin} with its heading and footer. */
final class HelpPage extends Help {
    HelpPage(CommandSpec command, ColorScheme colors) {
        super(command, colors);
    }

    @Override
    public String optionList() {
        List<OptionSpec> own = new ArrayList<>(commandSpec().options());
        StringBuilder groups = new StringBuilder();
        commandSpec().mixins().forEach((name, mixin) -> {
            // A group without a heading is the tool's own.
            if (!mixin.usageMessage().optionListHeading().isEmpty()) {
                own.removeIf(option -> mixin.optionsMap().containsKey(option.longestName()));
                groups.append(group(mixin));
            }
        });
        return list(own) + groups;
    }

    /** The next heading starts with a blank line, so the description does not need to end with one. */
    @Override
    public String description(Object... parameters) {
        String text = super.description(parameters);
        return text.isBlank() ? "" : text.stripTrailing() + System.lineSeparator();
    }

    @Override
    public String footerHeading(Object... parameters) {
        return hasExample() ? super.footerHeading(parameters) : "";
    }

    @Override
    public String footer(Object... parameters) {
        if (!hasExample()) {
            return "";
        }
        UsageMessageSpec usage = commandSpec().usageMessage();
        if (!Arrays.stream(usage.footer()).allMatch(line -> line.startsWith(" "))) {
            // A footer that is not indented is prose, which picocli can wrap at any word.
            return super.footer(parameters);
        }
        return Arrays.stream(usage.footer())
                .flatMap(line -> String.format(line, parameters).lines())
                .map(line -> HelpExample.wrap(line, usage.width()))
                .collect(Collectors.joining());
    }

    /** picocli gives a command without a footer the footer of one of its mixins, which is a list of variables. */
    private boolean hasExample() {
        String[] footer = commandSpec().usageMessage().footer();
        return footer.length > 0
                && commandSpec().mixins().values().stream()
                        .filter(mixin ->
                                !mixin.usageMessage().optionListHeading().isEmpty())
                        .noneMatch(mixin -> Arrays.equals(mixin.usageMessage().footer(), footer));
    }

    private String group(CommandSpec mixin) {
        // As the command has them: it may give a group's option another default.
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
