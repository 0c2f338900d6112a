package io.github.rollcall.compatibility;

/** The types that docs/compatibility.md leaves out of the promise that programs keep working. */
public final class Promise {
    private Promise() {}

    /** Returns true if the type with this binary name can change in any version. */
    public static boolean excludes(String type) {
        return type.contains(".internal.") || type.equals("io.github.rollcall.etcdcluster.GroupChecks");
    }
}
