package io.github.rollcall.tool;

import java.util.concurrent.ThreadFactory;

/** Makes threads that do not keep the process alive. @param name of each, for stack traces */
public record DaemonThreads(String name) implements ThreadFactory {
    @Override
    public Thread newThread(Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }
}
