///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION From nothing to registered: a bundle in its two forms, the catalog, an image, and the original's way.
//JAVA 25+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall:0.22.0
//DEPS io.etcd:jetcd-core
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.3
//DEPS org.awaitility:awaitility:4.4.1
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.WebFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

class InstallBench {
    /** How something is got and started in an empty folder, by a shell, and the MiB that are pulled for it. */
    private record Way(String name, double mebibytes, String before, String command) {}

    private static final String OPTIONS = " --elb \"$name\" --instance-id \"$id\"";
    private static final String BOTO3 = "import os, sys, signal, boto3;"
            // Debian's does not read that variable by itself.
            + " boto3.client('elb', endpoint_url=os.environ['AWS_ENDPOINT_URL']).register_instances_with_load_balancer("
            + "LoadBalancerName=sys.argv[1], Instances=[{'InstanceId': sys.argv[2]}]); signal.pause()";

    /** Two Debians in Docker, one with boto3, and the image of examples/docker on the other. */
    private static final String IMAGES = """
            set -e
            make() {
              mmdebstrap --mode=root --variant=minbase --include="$2" --dpkgopt='path-exclude=/usr/share/doc/*' \
                --dpkgopt='path-exclude=/usr/share/locale/*' "$(. /etc/os-release && echo "$VERSION_CODENAME")" - 2>/dev/null |
                docker import - "$1"
            }
            make debian ca-certificates
            make boto3 ca-certificates,python3-boto3
            docker build --network none --file "$root/examples/docker/Dockerfile" --build-arg BASE=debian \
              --build-arg BUNDLE="$(basename "$site"/bundles/elb-presence-*.tar.gz .tar.gz)" --tag elb-presence "$site/bundles"
            for image in elb-presence boto3; do docker save $image | gzip > "$site/$image.tar.gz"; done
            """;

    private final Moto moto = Moto.start();
    private final Path site = Files.createTempDirectory("rollcall-bench");
    private final WebFolder web = new WebFolder(site);
    private final List<Way> ways = new ArrayList<>();
    private DockerServer docker;

    private InstallBench() throws IOException {}

    public static void main(String... args) throws Exception {
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 3;
        InstallBench bench = new InstallBench();
        try {
            bench.findWays();
            System.out.printf(
                    "from a web server on this machine to registered, %d runs in turn after one that does not count%n%s",
                    runs, bench.measure(runs));
        } finally {
            bench.end();
        }
        System.exit(0);
    }

    private void findWays() throws Exception {
        System.err.println("install: creating the bundle and the package");
        must(ToolRunner.tool("install")
                .env("JAVA_HOME", ToolRunner.NEWEST_JDK.toString())
                .args("--bundle", site.resolve("bundles").toString(), "--deb", "elb-presence"));
        // Not measured, and so not to be made by publish.
        must(shell("cd \"$0\" && for tool in clustercron etcd-aws-cluster etcd-presence lbmanager; do"
                        + " touch $(echo elb-presence-*.tar.gz | sed s/elb-presence/$tool/); done")
                .args(site.resolve("bundles").toString()));
        must(ToolRunner.tool("publish")
                .args("--to", site.toString(), "--url", web.url().toString()));
        try (Stream<Path> files = Files.list(site.resolve("bundles"))) {
            files.filter(file -> file.getFileName().toString().matches("elb-presence.*(gz|deb)"))
                    .sorted()
                    .forEach(this::addBundle);
        }
        addCatalog();
        if (DockerServer.whyNot() == null && System.getProperty("user.name").equals("root")) {
            System.err.println("install: building the images");
            docker = DockerServer.startOnThisNetwork();
            must(shell(IMAGES).env("root", ToolRunner.root().toString()).env("site", site.toString()));
            addImage("elb-presence", "elb-presence" + OPTIONS);
            addImage("boto3", "boto3 python3 -c \"" + BOTO3 + "\" \"$name\" \"$id\"");
        }
    }

    private void addBundle(Path bundle) {
        String name = bundle.getFileName().toString();
        String unpack = name.endsWith(".deb")
                ? "dpkg-deb -x " + name + " .; exec usr/lib/rollcall/elb-presence"
                : "tar -xzf " + name + "; exec ./elb-presence-*";
        ways.add(new Way(
                "bundle, " + name.replaceFirst(".*\\.(tar\\.\\w+|deb)$", "$1"),
                mebibytes(bundle),
                "",
                "curl -fsS -O -O \"$url/bundles/{" + name + "," + name + ".sha256}\"; sha256sum -c --status " + name
                        + ".sha256; " + unpack + "/bin/elb-presence" + OPTIONS));
    }

    /** JBang is there, and nothing else; in place of Maven Central is what this machine has of it. */
    private void addCatalog() throws IOException {
        Files.createSymbolicLink(site.resolve("central"), Servers.repository());
        String jbang;
        try (Stream<Path> folders = Files.list(Servers.cache())) {
            jbang = folders.filter(f -> f.getFileName().toString().startsWith("jbang-"))
                            .max(Path::compareTo)
                            .orElseThrow()
                    + "/lib/*";
        }
        double pulled = ToolRunner.classPath("ElbPresence").stream()
                .skip(1)
                .mapToDouble(InstallBench::mebibytes)
                .sum();
        ways.add(new Way("catalog", pulled, "", """
                mkdir .m2
                echo "<settings><mirrors><mirror><id>central</id><mirrorOf>central</mirrorOf><url>$url/central</url></mirror></mirrors></settings>" \
                  > .m2/settings.xml
                export JBANG_DIR=$PWD/.jbang JBANG_REPO=$PWD/repository JBANG_NO_VERSION_CHECK=true
                jbang() { "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 "-Duser.home=$PWD" -cp '%s' dev.jbang.Main "$@"; }
                jbang --quiet trust add "$url/"
                command=$(jbang --quiet elb-presence@$url/jbang-catalog.json%s) || [ $? = 255 ]
                eval "exec $command"
                """.formatted(jbang, OPTIONS)));
    }

    private void addImage(String image, String command) {
        ways.add(new Way(
                "image, " + image,
                mebibytes(site.resolve(image + ".tar.gz")),
                "docker rm -f bench 2>/dev/null; docker rmi -f " + image + " >/dev/null",
                "curl -fsS \"$url/" + image
                        + ".tar.gz\" | docker load -q; exec docker run --rm --name bench --network host"
                        + " -e AWS_ENDPOINT_URL -e AWS_ACCESS_KEY_ID -e AWS_SECRET_ACCESS_KEY -e AWS_REGION"
                        + " -e AWS_DEFAULT_REGION=$AWS_REGION " + command));
    }

    private Measurements measure(int runs) throws Exception {
        Measurements measured = new Measurements();
        String id = moto.instance().instanceId();
        for (int run = -1; run < runs; run++) {
            System.err.println(run < 0 ? "install: warming up" : "install: run " + (run + 1) + " of " + runs);
            for (Way way : ways) {
                shell(way.before()).run();
                String balancer = moto.classic();
                Path to = Files.createTempDirectory(site, "to");
                ToolRunner tool = shell("set -e; " + way.command())
                        .env("name", balancer)
                        .env("id", id)
                        .env("url", web.url().toString())
                        .aws(moto.url());
                double seconds = secondsToRegistered(balancer, tool, to);
                if (run >= 0) {
                    measured.add(way.name(), "nothing to registered s", seconds);
                    measured.add(way.name(), "pulled MiB", way.mebibytes());
                }
                Servers.delete(to);
            }
        }
        return measured;
    }

    private ToolRunner shell(String command) {
        ToolRunner shell = ToolRunner.command("bash", "-c", command);
        return docker == null
                ? shell
                : shell.env("DOCKER_HOST", docker.host())
                        .env("PATH", Servers.unpacked("mmdebstrap") + "/usr/bin:" + DockerServer.path());
    }

    private double secondsToRegistered(String balancer, ToolRunner tool, Path folder) throws Exception {
        long start = System.nanoTime();
        try (Run run = tool.start(folder, "")) {
            while (moto.members(balancer).isEmpty()) {
                if (!run.isAlive()) {
                    throw new IllegalStateException(run.toString());
                }
                Thread.sleep(2);
            }
            return (System.nanoTime() - start) / 1e9;
        }
    }

    private static double mebibytes(Path file) {
        try {
            return Files.size(file) / 1048576.0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes what is measured, which takes minutes. */
    private static void must(ToolRunner tool) throws IOException {
        Run run = tool.start();
        if (run.exit(Duration.ofMinutes(20)) != 0) {
            throw new IOException(run.toString());
        }
    }

    private void end() {
        if (docker != null) {
            docker.close();
        }
        web.close();
        moto.close();
        Servers.delete(site);
    }
}
