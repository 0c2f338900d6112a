package io.github.rollcall.containers.discovery;

import io.github.rollcall.containers.docker.ContainerPort;
import io.github.rollcall.containers.docker.LabelNames;
import io.github.rollcall.tool.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A label of the form {@code rollcall.KIND} or {@code rollcall.PORT.KIND} that has a value.
 *
 * @param port the container's port, if the name has one
 */
@NullMarked
record OwnLabel(String name, Kind kind, Optional<ContainerPort> port, String value) {
    private static final String EXPECTED =
            "expected rollcall.announce, rollcall.service, rollcall.PORT.announce or rollcall.PORT.service";

    enum Kind {
        ANNOUNCE("announce", "--announce"),
        SERVICE("service", "--dns");

        private final String word;
        private final String option;

        Kind(String word, String option) {
            this.word = word;
            this.option = option;
        }

        /** Returns the option without which labels of this kind have no effect. */
        String option() {
            return option;
        }
    }

    /**
     * Returns the valid labels of a container, in the order of their names.
     *
     * @param selectors the names that {@code --label} uses, which have an effect even if they look like ours
     * @param malformed receives one sentence for each label that looks like ours and has an invalid name
     */
    static List<OwnLabel> readAll(Map<String, String> labels, Set<String> selectors, Consumer<String> malformed) {
        List<OwnLabel> valid = new ArrayList<>();
        labels.forEach((name, value) -> {
            if (!LabelNames.looksLikeOurs(name)) {
                return;
            }
            try {
                OwnLabel label = parse(name, value);
                // An empty value switches off a label that the container inherits from its image.
                if (!value.isBlank()) {
                    valid.add(label);
                }
            } catch (IllegalArgumentException e) {
                if (!selectors.contains(name)) {
                    malformed.accept(ignored(name, String.valueOf(e.getMessage())));
                }
            }
        });
        return valid;
    }

    private static OwnLabel parse(String name, String value) {
        if (name.contains(":")) {
            throw new IllegalArgumentException("its name contains ':'; write NAME=VALUE in a list of labels");
        }
        for (Kind kind : Kind.values()) {
            if (name.equals(LabelNames.OWN_PREFIX + kind.word)) {
                return new OwnLabel(name, kind, Optional.empty(), value);
            }
            if (name.startsWith(LabelNames.OWN_PREFIX) && name.endsWith("." + kind.word)) {
                String text = name.substring(LabelNames.OWN_PREFIX.length(), name.lastIndexOf('.'));
                ContainerPort port = ContainerPort.parse(text)
                        .orElseThrow(() -> new IllegalArgumentException(
                                Printable.quote(text) + " is not a port such as 80 or 53-udp"));
                if (kind == Kind.SERVICE && !text.equals(port.toString())) {
                    throw new IllegalArgumentException("write the port as " + port);
                }
                return new OwnLabel(name, kind, Optional.of(port), value);
            }
        }
        throw new IllegalArgumentException("the label is unknown; " + EXPECTED);
    }

    /** Returns the sentence that reports this label as having no effect. */
    String ignored(String reason) {
        return ignored(name, reason);
    }

    private static String ignored(String name, String reason) {
        return "label " + Printable.quote(name) + " is ignored: " + reason;
    }
}
