package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdJson;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.TrainingProcessTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import software.amazon.awssdk.services.ec2.model.Instance;

/** An etcd of its own, a classic load balancer, and AWS behind a proxy that breaks nothing unless it is told to. */
abstract class LbManagerScene {
    static final String PATH = "/lbManager/";
    static final String MANAGED = "/rollcall/lbmanager/lbManager/managed/";

    /** A call that is slow is not made twice: calls are counted. */
    private static final String[] PATIENT = {"--aws-timeout", "10m"};

    final Moto moto = Moto.shared();
    final AwsProxy aws = AwsProxy.before(moto);
    final EtcdServer etcd = EtcdServer.start();
    final String web = moto.classic();
    private final List<ToolRun> runs = new ArrayList<>();

    @AfterEach
    void endWhatWasStarted() {
        runs.forEach(ToolRun::close);
        aws.close();
        etcd.close();
    }

    // --- the tool

    /** In this process. */
    InProcess lbmanager(String... args) {
        // The SDK reads its own variables from the process, so that the URL is an option here.
        return InProcess.script("LbManager")
                .args("--endpoint-url", aws.url().toString())
                .args(PATIENT)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args(args);
    }

    /** Started, and ready. */
    InProcess.Run manager(String... args) {
        return started(args).says("lbmanager: ready");
    }

    InProcess.Run started(String... args) {
        return closedAfterwards(lbmanager(args).start());
    }

    /** Ends it in order, and waits for that. */
    static void end(InProcess.Run run) {
        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
    }

    /** As a process of its own. */
    ToolRunner process(String... args) {
        return ToolRunner.withoutJbang("LbManager")
                .aws(aws.url())
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args(PATIENT)
                .args(args);
    }

    /** A process that is ready. */
    ToolRunner.Run managerProcess(String... args) {
        ToolRunner asInABundle = process(args).env("JDK_JAVA_OPTIONS", TrainingProcessTest.MODULES);
        return closedAfterwards(asInABundle.start()).says("lbmanager: ready");
    }

    <R extends ToolRun> R closedAfterwards(R run) {
        runs.add(run);
        return run;
    }

    // --- keys

    static String elb(String name, String memberClass, String member) {
        return PATH + "elb/us-east-1/" + name + "/" + memberClass + "/" + member;
    }

    void put(String memberClass, String... members) {
        for (String member : members) {
            etcd.put(elb(web, memberClass, member), "");
        }
    }

    /** In one transaction, in class multiple. */
    void putTogether(EtcdConnection connection, String... members) {
        EtcdTransaction together = connection.transaction();
        Stream.of(members).forEach(member -> together.put(elb(web, "multiple", member), ""));
        together.commit();
    }

    void delete(String key) {
        etcd.ask("kv/deleterange", keyed(key));
    }

    void deleteAll(String prefix) {
        JsonObject range = keyed(prefix);
        range.addProperty("range_end", EtcdJson.encode(prefix + '\u007f'));
        etcd.ask("kv/deleterange", range);
    }

    /** Under a lease of a minute. @return what ends it */
    Runnable putWithLease(String key) {
        JsonObject grant = new JsonObject();
        grant.addProperty("TTL", 60);
        String lease = etcd.ask("lease/grant", grant).get("ID").getAsString();
        JsonObject put = keyed(key);
        put.addProperty("value", "");
        put.addProperty("lease", lease);
        etcd.ask("kv/put", put);
        JsonObject revoke = new JsonObject();
        revoke.addProperty("ID", lease);
        return () -> etcd.ask("lease/revoke", revoke);
    }

    static JsonObject keyed(String key) {
        JsonObject object = new JsonObject();
        object.addProperty("key", EtcdJson.encode(key));
        return object;
    }

    /** The keys that there are, without what all of them begin with. */
    List<String> keys() {
        return etcd.all(PATH).keySet().stream()
                .map(key -> key.substring(PATH.length()))
                .toList();
    }

    // --- AWS

    String instance() {
        return moto.instance().instanceId();
    }

    String[] instances(int n) {
        return moto.ec2.runInstances(r -> r.imageId("ami-12c6146b").minCount(n).maxCount(n)).instances().stream()
                .map(Instance::instanceId)
                .sorted()
                .toArray(String[]::new);
    }

    void awaitMembers(String... ids) {
        awaitMembersOf(web, ids);
    }

    void awaitMembersOf(String name, String... ids) {
        List<String> expected = Stream.of(ids).sorted().toList();
        await(name + " has " + expected).until(() -> moto.members(name), expected::equals);
    }

    /** AWS has done it a moment before the proxy counts the call. */
    static void awaitCalls(int expected, Supplier<Integer> calls) {
        await().until(() -> calls.get() >= expected);
        assertThat(calls.get()).isEqualTo(expected);
    }

    int registrations() {
        return aws.calls("RegisterInstancesWithLoadBalancer");
    }

    int deregistrations() {
        return aws.calls("DeregisterInstancesFromLoadBalancer");
    }

    // --- HTTP

    static HttpResponse<String> get(int port, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
}
