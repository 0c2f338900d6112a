package io.github.rollcall.etcd;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.github.rollcall.etcd.EtcdEndpoints.Choice;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends each call to the endpoint that {@link EtcdEndpoints} chooses, over a connection of {@link EtcdChannels}, with a deadline and
 * with the token of {@link EtcdLogin}. It repeats no call. Thread-safe.
 *
 * <p>This interceptor replaces jetcd's channel, which is never used. jetcd would also choose a learner or a member without a leader.
 * Its event loop ends a second after the last call, and an exiting JVM waits 0.3 s for that thread.
 */
@NullMarked
final class EtcdCalls implements ClientInterceptor, AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** With this header, a member without a leader returns an error instead of waiting for one. */
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** Sends {@link #HAS_LEADER} with one call, even if the other calls do without it. */
    private static final CallOptions.Key<Boolean> NEEDS_LEADER =
            CallOptions.Key.createWithDefault("needsLeader", false);

    final EtcdEndpoints endpoints;
    final EtcdLogin login;

    private final EtcdChannels channels;
    private final Duration timeout;
    private final boolean requireLeader;

    /**
     * Prepares the calls. The first call opens a connection.
     *
     * @param user null if no password is configured
     * @param requireLeader whether a member without a leader refuses calls
     */
    EtcdCalls(
            List<URI> urls,
            EtcdChannels.Settings settings,
            @Nullable PasswordAuthentication user,
            boolean requireLeader) {
        this.endpoints = new EtcdEndpoints(urls);
        this.channels = new EtcdChannels(endpoints, settings);
        this.timeout = settings.timeout();
        this.requireLeader = requireLeader;
        this.login = new EtcdLogin(user, this::authenticate);
    }

    /** Starts a call for which jetcd's client has no method. */
    <Q, A> Future<A> send(MethodDescriptor<Q, A> method, Q request, Duration limit) {
        return send(method, request, limit, CallOptions.DEFAULT);
    }

    private <Q, A> Future<A> send(MethodDescriptor<Q, A> method, Q request, Duration limit, CallOptions options) {
        CallOptions timed = options.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
        try {
            return ClientCalls.futureUnaryCall(newCall(method, timed), request);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(closed());
        }
    }

    /** Returns the failure of a call whose connection another thread has closed. gRPC reports it only as a rejected task. */
    static StatusRuntimeException closed() {
        return Status.UNAVAILABLE.withDescription("the connection was closed").asRuntimeException();
    }

    /** Waits for a response a little longer than the call's deadline, because gRPC needs a free thread to report that deadline. */
    static <A> A await(Future<A> response, Duration limit) throws ExecutionException, TimeoutException {
        try {
            return response.get(limit.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RollcallException(ExitCode.TEMPORARY, "the request to etcd was interrupted", e);
        }
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel unused) {
        // The renewal of a lease is also a stream, but it has only one response.
        boolean needsDeadline = !"Watch".equals(method.getBareMethodName()) && options.getDeadline() == null;
        return newCall(
                method, needsDeadline ? options.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS) : options);
    }

    /** Creates a call. If it fails, the cause of its status is a {@link CallFailure}. */
    <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        Choice choice = endpoints.current();
        EtcdChannel channel = channels.of(choice);
        return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                login.token().ifPresent(token -> headers.put(TOKEN, token));
                if (requireLeader || options.getOption(NEEDS_LEADER)) {
                    headers.put(HAS_LEADER, "true");
                }
                Listener<A> outcome = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            endpoints.reportServing(choice.url());
                        }
                        boolean wasSent = getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null;
                        super.onClose(status.isOk() ? status : failed(choice, channel, wasSent, status), trailers);
                    }
                };
                super.start(outcome, headers);
            }
        };
    }

    @Override
    public void close() {
        channels.close();
    }

    /** Sends the next call elsewhere if that can help, and returns the status to report. */
    private Status failed(Choice choice, EtcdChannel channel, boolean wasSent, Status outcome) {
        Status status = channel.hasTimedOut() && !wasSent
                ? Status.DEADLINE_EXCEEDED.withDescription("the connection did not open in time")
                : outcome;
        URI url = choice.url();
        String reason = wasSent ? EtcdErrors.words(status) : EtcdErrors.wordsOfUnsent(status);
        boolean cannotServe = EtcdErrors.isUnable(reason);
        boolean isUnavailable = status.getCode() == Status.Code.UNAVAILABLE;
        boolean hasTimedOut = status.getCode() == Status.Code.DEADLINE_EXCEEDED || EtcdErrors.isLate(status);
        if (cannotServe || isUnavailable || hasTimedOut) {
            // This comes first, because another call would otherwise connect to the same address again.
            endpoints.moveOn(choice);
            // A slow connection, such as one with a long TLS handshake, is kept unless the name has another address.
            if ((isUnavailable && !EtcdErrors.isEtcds(reason)) || endpoints.addressesOf(url) > 1) {
                channels.retire(url, channel);
            }
            if (!channels.isClosed() && (cannotServe || !wasSent)) {
                endpoints.reportSkipped(url, reason);
            }
        }
        CallFailure failure = new CallFailure(url, wasSent && !cannotServe, reason, status.getCause());
        return status.withDescription(reason).withCause(failure);
    }

    private String authenticate(AuthenticateRequest request, EtcdRefusal refusal) {
        // A member without a quorum cannot complete a login, so a long wait for it would be useless.
        Duration limit = requireLeader ? EtcdLogin.TIMEOUT : timeout;
        // If the certificate names no user, the login fails at once without a leader and does not delay the final
        // backup. Other logins wait, as in earlier releases, because they may succeed after an election.
        CallOptions options = CallOptions.DEFAULT.withOption(NEEDS_LEADER, refusal == EtcdRefusal.UNKNOWN_USER);
        try {
            return await(send(AuthGrpc.getAuthenticateMethod(), request, limit, options), limit)
                    .getToken();
        } catch (ExecutionException | TimeoutException e) {
            throw EtcdErrors.of(e, endpoints.names(), limit);
        }
    }
}
