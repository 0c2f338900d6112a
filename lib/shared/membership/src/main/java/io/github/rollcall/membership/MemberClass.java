package io.github.rollcall.membership;

import org.jspecify.annotations.NullMarked;

/** The class of a key, which decides how many members of a load balancer are registered. */
@NullMarked
public enum MemberClass {
    /** Only the member whose key was written last is registered. */
    SINGLE("single"),
    /** Every member that has a key is registered. */
    MULTIPLE("multiple");

    private final String word;

    MemberClass(String word) {
        this.word = word;
    }

    /** Returns the class as it is written in keys, such as {@code single}. */
    public String word() {
        return word;
    }

    /** Returns true if a key of this class replaces every other member, including those without a key. */
    public boolean isExclusive() {
        return switch (this) {
            case SINGLE -> true;
            case MULTIPLE -> false;
        };
    }

    static MemberClass parse(String word) {
        return switch (word) {
            case "single" -> SINGLE;
            case "multiple" -> MULTIPLE;
            default -> throw Segments.invalid(word, "a class: expected single or multiple");
        };
    }
}
