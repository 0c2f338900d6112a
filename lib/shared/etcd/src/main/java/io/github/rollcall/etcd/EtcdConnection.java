package io.github.rollcall.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import io.grpc.MethodDescriptor;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * etcd's v3 API by jetcd, with a deadline for each call, and with its errors told apart as the exit codes of {@link ExitCode} do:
 * every method that asks etcd throws a {@link RollcallException}, unavailable when no endpoint can be reached or the one asked
 * does not answer in time, temporary when etcd cannot do it now, refused by its auth, configuration where etcd takes it for a
 * mistake. A request that may have been done is not sent a second time: the caller decides that. Thread-safe.
 */
public final class EtcdConnection implements AutoCloseable {
    /** For how many leases etcd is asked at once: where it is silent, as many calls wait for it. */
    private static final int LEASE_WORKERS = 16;

    private final Duration timeout;
    private final EtcdCalls calls;
    private final Client client;
    /** Logged once for all that use this connection. */
    private final OutageLog unreachable = new OutageLog(Log.of("etcd"));

    private final OutageLog unwritable = new OutageLog(Log.of("etcd"));
    private volatile boolean closed;
    private final ExecutorService threads;
    /** Keys that have work to do, all in one lane. An Error is its thread's, and ends the process. */
    final ReconcileQueue<LeasedKeys> leases;
    /** The clock by which the leases of this connection age. The deadlines of requests use real time. */
    final Timeline timeline;

    /** @param requireLeader whether a member without a leader refuses, so that another is asked, or answers what it knows by itself */
    EtcdConnection(
            List<URI> urls, PemFiles tls, PasswordAuthentication login, Duration timeout, boolean requireLeader) {
        this(urls, tls, login, timeout, requireLeader, Timeline.system(), new Threads(EtcdConnection::uncaught));
    }

    /** Creates a connection whose leases use the given clock, and are renewed by the given scheduler. */
    EtcdConnection(
            List<URI> urls,
            PemFiles tls,
            PasswordAuthentication login,
            Duration timeout,
            boolean requireLeader,
            Timeline timeline,
            ReconcileQueue.Scheduler scheduler) {
        this.timeout = timeout;
        this.timeline = timeline;
        this.leases = new ReconcileQueue<>(
                LEASE_WORKERS, keys -> "", keys -> closed ? Optional.empty() : keys.reconcile(), scheduler);
        if (urls.stream().anyMatch(url -> url.getScheme().equals("https"))) {
            // What is wrong with the files is told at once.
            tls.grpcContext();
        }
        // This starts a thread, so it follows the check that can fail.
        this.threads = new CallbackThreads(new DaemonThreads("etcd"));
        this.calls = new EtcdCalls(
                urls, new EtcdChannels.Settings(tls, threads, timeout, channel -> {}), login, requireLeader);
        this.client = Client.builder()
                // Required, and not used: the interceptor has the connections. Of an IPv6 URL jetcd makes no valid one.
                .endpoints("http://127.0.0.1:2379")
                .interceptors(List.of(calls))
                .waitForReady(false)
                .retryMaxAttempts(0)
                .executorService(threads)
                .build();
    }

    // --- keys

    /** What is at a key. */
    public Optional<EtcdEntry> get(String key) {
        return read(key, GetOption.DEFAULT).stream().findFirst();
    }

    /** What is at the keys that begin with {@code prefix}, which is not empty; sorted by them. */
    public List<EtcdEntry> all(String prefix) {
        return read(prefix, GetOption.builder().isPrefix(true).build());
    }

    /** What is at the keys from one to another, both included. */
    List<EtcdEntry> range(String first, String last) {
        return read(first, GetOption.builder().withRange(bytes(last + '\0')).build());
    }

    /** Returns the cluster's ID. It reads a key, because the user may have no other permission. */
    long clusterId(String key) {
        return ask(c -> c.getKVClient().get(bytes(key))).getHeader().getClusterId();
    }

    private List<EtcdEntry> read(String from, GetOption which) {
        return ask(c -> c.getKVClient().get(bytes(from), which)).getKvs().stream()
                .map(EtcdEntry::of)
                .toList();
    }

    /** Deletes all keys that begin with {@code prefix}, which is not empty. @return how many there were */
    public long deleteAll(String prefix) {
        DeleteOption below = DeleteOption.builder().isPrefix(true).build();
        return ask(c -> c.getKVClient().delete(bytes(prefix), below)).getDeleted();
    }

    /** A transaction that is yet empty. */
    public EtcdTransaction transaction() {
        return new EtcdTransaction(this);
    }

    /** The cluster's members. */
    public EtcdCluster cluster() {
        return new EtcdCluster(this);
    }

    /** Whether a call failed because nothing answered it in time, though the port takes connections. */
    public static boolean hasTimedOut(RollcallException failure) {
        return failure.getMessage().contains(EtcdErrors.LATE);
    }

    /** Ends all that goes on, at once. */
    @Override
    public void close() {
        closed = true;
        client.close();
        calls.close();
        threads.shutdownNow();
    }

    // --- for this package, in jetcd's terms

    /** A key or a value, in UTF-8. */
    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    /** Asks and waits for the answer: {@code etcd.ask(c -> c.getKVClient().get(key))}. */
    <T> T ask(Function<Client, Future<T>> question) {
        int addressesTried = 1;
        int repeats = 0;
        while (true) {
            Optional<String> token = calls.login.token();
            try {
                T answer = EtcdCalls.await(question.apply(client), timeout);
                if (lacksClusterId(answer)) {
                    throw new RollcallException(
                            ExitCode.UNAVAILABLE,
                            "the server at " + calls.endpoints.names() + " does not provide etcd's v3 API");
                }
                unreachable.recovered();
                return answer;
            } catch (ExecutionException | TimeoutException | RuntimeException | Error e) {
                RollcallException failure = failure(e);
                if (EtcdErrors.isNotDone(e) && addressesTried < calls.endpoints.addresses()) {
                    addressesTried++;
                } else if (calls.login.prepareRepeat(failure, token, repeats)) {
                    repeats++;
                } else {
                    throw failure;
                }
            }
        }
    }

    private static boolean lacksClusterId(Object answer) {
        return answer instanceof Response response
                ? response.getHeader().getClusterId() == 0
                : answer instanceof KeyPage<?> page && page.header().getClusterId() == 0;
    }

    /** The same for what jetcd's client has no method for. */
    <Q, A> A ask(MethodDescriptor<Q, A> method, Q question) {
        return ask(c -> calls.send(method, question, timeout));
    }

    /** What a failed call, or watch, comes to. @throws Error where it failed by that, in this process */
    RollcallException failure(Throwable problem) {
        Error error = EtcdErrors.find(problem, Error.class);
        if (error != null) {
            throw error;
        }
        return closed
                ? new RollcallException(ExitCode.UNAVAILABLE, "the connection to etcd is closed", problem)
                : EtcdErrors.of(problem, calls.endpoints.names(), timeout);
    }

    /** Logs, once for all, that etcd does not answer, or does not write; until {@link #wrote} or any answer at all. */
    public void failed(RollcallException failure) {
        // What was asked when it was closed is no news.
        if (!closed) {
            (failure.exit() == ExitCode.UNAVAILABLE ? unreachable : unwritable).failed(failure);
        }
    }

    /** Something was written. */
    void wrote() {
        unwritable.recovered();
    }

    private static void uncaught(Throwable thrown) {
        Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), thrown);
    }
}
