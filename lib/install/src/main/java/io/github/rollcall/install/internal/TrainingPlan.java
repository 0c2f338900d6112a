package io.github.rollcall.install.internal;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The command lines that a tool is trained with. Words are separated by single spaces, and {@code TrainingProcess} replaces the
 * placeholders. Only the last line of a list may start a daemon.
 *
 * @param usual what most starts of the tool do
 * @param seldom what needs many classes that a usual start must not pay for
 */
@NullMarked
public record TrainingPlan(List<String> usual, List<String> seldom) {
    /** The address of {@code CannedAnswers} for plain HTTP. */
    public static final String ANSWERS = "{answers}";
    /** The URL of {@code CannedAnswers} for HTTPS, which all of AWS's endpoints use. */
    public static final String AWS = "{aws}";
    /** The client URL of the stand-in for etcd. */
    public static final String ETCD = "{etcd}";
    /** The options for the TLS port of the stand-in for etcd, which requires a client certificate. */
    public static final String ETCD_WITH_TLS = "{etcd-with-tls}";
    /** Two ports on loopback that refuse connections, as those of an etcd that has not started do. */
    public static final String CLIENT_PORT = "{client-port}";

    public static final String PEER_PORT = "{peer-port}";

    /** The PEM files in the training's working directory. Servers and clients present the same certificate. */
    public static final String AUTHORITY_FILE = "authority.pem";

    public static final String CERTIFICATE_FILE = "certificate.pem";
    public static final String KEY_FILE = "key.pem";

    /** The resource that the shell runs. It is copied into the training's working directory. */
    public static final String SCRIPT_FILE = "training.jsh";

    /** The keys in the stand-in for etcd. The canned load balancers have the first instance, but not the second. */
    public static final List<String> KEYS = List.of(
            "/lbManager/elb/us-east-1/web/multiple/i-0a0a0a0a0a0a0a0a0",
            "/lbManager/elb/us-east-1/web/multiple/i-0b0b0b0b0b0b0b0b0",
            "/lbManager/alb/us-east-1/api/multiple/i-0a0a0a0a0a0a0a0a0",
            "/lbManager/alb/us-east-1/api/multiple/i-0b0b0b0b0b0b0b0b0");

    /**
     * A line with this prefix takes its AWS keys and its endpoint from the environment, and reads a configuration file. The other
     * lines use the instance role and {@code --endpoint-url}.
     */
    private static final String WITH_VARIABLES =
            "AWS_ACCESS_KEY_ID=training AWS_SECRET_ACCESS_KEY=training AWS_CONFIG_FILE=/dev/null ";

    public static TrainingPlan of(String tool) {
        String aws = " --endpoint-url " + AWS;
        String etcd = " --endpoints " + ETCD;
        String secureEtcd = " " + ETCD_WITH_TLS;
        String http = " --http 127.0.0.1:0";
        String targets = " --elb web --target-group api" + aws;
        String ports = " --wait 0s --peer-timeout 5s --client-port " + CLIENT_PORT + " --peer-port " + PEER_PORT;
        String node = ports + aws;
        String member = " --data-dir no-data --listen private" + node;
        return switch (tool) {
            case "elb-presence" ->
                usually(
                        WITH_VARIABLES + "--status --elb web --target-group api",
                        "--drain-timeout 1s" + targets + http);
            case "clustercron" ->
                new TrainingPlan(
                        List.of(
                                WITH_VARIABLES + "elb web",
                                "-v -o" + aws + " alb api /bin/true",
                                WITH_VARIABLES + "--store s3://bucket/cron --slot 1h --job one asg self /bin/true",
                                "-v --store s3://bucket --slot 1h --job two" + aws + " asg self /bin/true",
                                "-v -o" + aws + " elb web /bin/true"),
                        List.of(
                                "-v --slot 1h --job one --no-overlap --keep-output --ping " + AWS + "/ping" + etcd + aws
                                        + " elb web /bin/true",
                                "jobs" + secureEtcd));
            case "lbmanager" ->
                usually(
                        // On a slow machine the first call to etcd can time out, so a less important line comes first.
                        "status" + etcd + aws,
                        WITH_VARIABLES + "plan" + secureEtcd,
                        "run --once" + etcd + aws,
                        "run" + etcd + aws + http);
            case "etcd-aws-cluster" ->
                new TrainingPlan(
                        List.of(
                                // The first of these two lines absorbs a timeout on a slow machine.
                                WITH_VARIABLES + "--client --asg group" + ports + etcd,
                                "--client --asg group" + node + secureEtcd,
                                // The other instance of this group is not up, so this one offers to create a
                                // cluster, and waits.
                                "--asg pair" + member,
                                // This group has one instance. Without an endpoint it creates a cluster, and with
                                // one it joins.
                                member.strip(),
                                "--learner --output environment" + member + etcd),
                        List.of(
                                // The canned snapshot is small, so only the check makes a multipart upload.
                                "--backup --check --backup-url s3://bucket --backup-temp-dir ." + etcd + aws,
                                "--backup --wait 0s --backup-url s3://bucket --backup-temp-dir ." + secureEtcd + aws,
                                "--list-backups --backup-url s3://bucket" + aws));
            case "rollcall" ->
                new TrainingPlan(
                        // The training sets etcd's endpoints. Only a line that is not the last can clear them.
                        List.of(
                                "ETCDCTL_ENDPOINTS= " + WITH_VARIABLES + "status --all",
                                "ETCDCTL_ENDPOINTS= status --json web" + aws,
                                "--version"),
                        List.of(
                                "status --store s3://bucket --backup-url s3://bucket" + etcd + aws,
                                "status --store etcd" + secureEtcd + aws,
                                "take-out --dry-run" + aws + " i-0a0a0a0a0a0a0a0a0",
                                "put-back --dry-run" + aws + " i-0a0a0a0a0a0a0a0a0",
                                "roll --dry-run" + aws + " tg/api -- /bin/true",
                                "--version"));
            case "etcd-presence" -> usually("--all --docker-host tcp://" + ANSWERS + secureEtcd + http);
            case "shell" -> usually(SCRIPT_FILE + " " + AWS);
            default -> usually("--version");
        };
    }

    private static TrainingPlan usually(String... lines) {
        return new TrainingPlan(List.of(lines), List.of());
    }
}
