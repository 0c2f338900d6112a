package io.github.rollcall.harness;

import java.net.URI;

/** The command line and the environment of a tool, for a scene that can run it as a process or in this process. Immutable. */
public interface ToolCommand {
    /** Returns a copy that calls AWS at this endpoint. */
    ToolCommand aws(URI endpoint);

    /** Returns a copy that uses this metadata service. */
    ToolCommand on(MetadataServer metadata);

    /** Returns a copy with the variable set, or without the variable if the value is null. */
    ToolCommand env(String name, String value);

    /** Returns a copy with more arguments. */
    ToolCommand args(String... more);

    /** Starts the tool. */
    ToolRun start();

    /** Starts the tool and waits until it exits. */
    ToolRun run();
}
