package io.github.rollcall.lbmanager.campaign;

import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.loadbalancer.LoadBalancer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.TreeSet;

/** Puts a network and the check of the leadership between lbmanager and an API, as the SDK's interceptors would. */
final class RemoteApi {
    private static final Set<String> CHANGES = Set.of("register", "deregister", "replace", "updateTtl");

    private final Runnable latency;
    private final Runnable requireLeader;

    private RemoteApi(Runnable latency, Runnable requireLeader) {
        this.latency = latency;
        this.requireLeader = requireLeader;
    }

    static LoadBalancerApi of(LoadBalancerApi real, Runnable latency, Runnable requireLeader) {
        RemoteApi remote = new RemoteApi(latency, requireLeader);
        return real instanceof DnsApi dns ? remote.wrap(DnsApi.class, dns) : remote.wrap(LoadBalancerApi.class, real);
    }

    private <T> T wrap(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> call(real, method, args)));
    }

    private Object call(Object real, Method method, Object[] args) throws Throwable {
        if (method.getName().equals("members") && args.length == 2) {
            // A read of several target groups would use threads outside the simulation.
            for (Object id : new TreeSet<>((Set<?>) args[0])) {
                send(real, method, Set.of(id), args[1]);
            }
            return null;
        }
        if (CHANGES.contains(method.getName())) {
            requireLeader.run();
            return send(real, method, args);
        }
        if (method.getName().equals("members")) {
            return send(real, method, args);
        }
        Object result = invoke(real, method, args);
        return result instanceof LoadBalancer balancer ? wrap(LoadBalancer.class, balancer) : result;
    }

    private Object send(Object real, Method method, Object... args) throws Throwable {
        latency.run();
        Object result = invoke(real, method, args);
        latency.run();
        return result;
    }

    private static Object invoke(Object real, Method method, Object... args) throws Throwable {
        try {
            return method.invoke(real, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
