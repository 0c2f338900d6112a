package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is promised of all tools, as far as the command line goes. */
@Tag("core")
class CommandLineTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            elb-presence                                        | no load balancer: specify --elb NAME or --target-group NAME
            elb-presence --no-such-option                       | Unknown option: '--no-such-option'
            elb-presence --elb a,,b                             | --elb contains an empty name
            elb-presence --target-group api:99999               | 'api:99999' is not a target group
            elb-presence --target-group a/b                     | 'a/b' is not a target group
            elb-presence --elb a --drain-timeout 5y             | '5y' is not a duration: expected a number with ms, s, m, h or d
            elb-presence --elb a --drain-timeout -5s            | '-5s' is not a duration
            elb-presence --elb a --aws-retries many             | --aws-retries is 'many': expected a whole number
            elb-presence --elb a --aws-retries -1               | --aws-retries is -1: expected 0 to 100
            elb-presence --elb a --aws-retries 2147483647       | expected 0 to 100
            elb-presence --elb a --                             | there is no command after --
            elb-presence --elb a --aws-timeout 0                | --aws-timeout is 0: expected more
            elb-presence --elb a --reassert 0s                  | --reassert is 0: expected more
            elb-presence --elb a --endpoint-url nonsense        | --endpoint-url is 'nonsense': expected an http or https URL
            elb-presence --elb a --http 9102                    | --http is '9102': expected HOST:PORT
            elb-presence --elb a --http localhost:99999         | --http is 'localhost:99999': expected HOST:PORT
            elb-presence --elb a --log-format yaml              | --log-format is 'yaml': expected one of text, json
            elb-presence --elb a --region                       | --region needs a value
            elb-presence --region --elb a                       | --region needs a value
            elb-presence --elb a --region x --region y          | --region can be given only once
            elb-presence --elb a --status --status=false        | --status can be given only once
            elb-presence --elb a --dry-run=maybe                | --dry-run is 'maybe': expected no value
            elb-presence --elb a --aws-retries 99999999999      | out of range
            etcd-presence web                                   | unexpected argument 'web'
            etcd-aws-cluster backup                             | unexpected argument 'backup' (did you mean --backup?)
            etcd-aws-cluster --leave --verify-backup latest     | --leave and --verify-backup cannot be used together
            clustercron                                         | missing elb
            clustercron glb web                                 | 'glb': expected one of elb, alb, nlb, asg
            lbmanager --aws-rate fast                           | --aws-rate is 'fast': expected a number
            elb-presence --elb a --status --register-only       | --register-only and --status cannot be used together
            elb-presence --elb a web                            | 'web' is not an option; a command to run goes after --
            elb-presence --elb a --status -- true               | run no command
            etcd-presence                                       | --container NAME
            etcd-presence --all --container a                   | --container and --all cannot be used together
            etcd-presence --label a                             | --all
            etcd-presence --container a/b                       | --container is 'a/b': expected a container's name
            etcd-presence --container a,,b                      | --container is '': expected a container's name
            etcd-presence --all --label =x                      | --label is '=x': expected KEY or KEY=VALUE
            etcd-presence --all --root containers               | --root is 'containers': expected a key such as /containers
            etcd-presence --all --prefix a//b                   | --prefix is 'a//b': expected a name such as web or eu/web
            etcd-presence --all --host-ip everywhere            | --host-ip is 'everywhere': expected an address
            etcd-presence --all --ttl 1s                        | --ttl is out of range: expected 3s to 24h
            etcd-presence --all --interval 10ms                 | --interval is less than 1s
            etcd-presence --all --endpoints http://a            | --endpoints has 'http://a' without a port: etcd's client port is usually 2379
            etcd-presence --all --endpoints http://a:65536      | --endpoints has 'http://a:65536': expected HOST:PORT
            etcd-presence --all --endpoints etcd_1:2379         | --endpoints has 'etcd_1:2379': a host name cannot contain '_'
            etcd-presence --all --endpoints http://me:pw@a:1    | --endpoints has a user or a password in a URL; use --user
            etcd-presence --all --user a:b                      | --user takes a name only
            etcd-aws-cluster --instance-id i-1 --endpoints http://a | --endpoints has 'http://a' without a port
            etcd-aws-cluster --instance-id= --leave             | --instance-id is '': expected an instance id
            clustercron --instance-id= elb web true             | --instance-id is '': expected an instance id
            etcd-aws-cluster --instance-id i-1 --peer-timeout 0 | --peer-timeout is out of range: expected up to 5s
            lbmanager sing                                      | expected one of
            lbmanager --endpoints http://a:2379 pln             | expected one of run, plan
            lbmanager pln --json                                | unknown command 'pln': expected one of run, plan
            rollcall drain web-3 --reason x                     | unknown command 'drain': expected one of status, take-out, put-back, roll; did you mean take-out?
            rollcall takeout web-3 --reason x                   | did you mean take-out?
            rollcall status web --reason x                      | Unknown option: '--reason'
            lbmanager -- plan                                   | unexpected argument 'plan'
            lbmanager --dry-run plan web                        | unexpected argument 'web'
            lbmanager --dry-run status web                      | unexpected argument 'web'
            lbmanager --polcy sync                              | '--polcy'; did you mean --policy
            lbmanager plan web                                  | unexpected argument 'web'
            lbmanager announce                                  | missing KEY
            lbmanager announce elb/us-east-1/web                | KEY is 'elb/us-east-1/web': expected elb/REGION/NAME/CLASS
            lbmanager announce elb/us-east-1/web/both/i-1       | 'both' is not a class: expected single or multiple
            lbmanager --policy mirror                           | --policy: expected keep-existing, sync, upsert-only or owned
            lbmanager --max-removals some                       | --max-removals is 'some': expected N or P%
            lbmanager --config-path lbManager                   | --config-path is 'lbManager': expected one such as /lbManager
            lbmanager --resync 0                                | --resync is 0: expected a positive duration
            lbmanager --ttl 1s                                  | --ttl is 1s: expected at least 2s
            lbmanager --concurrency 0                           | --concurrency is 0: expected at least 1
            lbmanager --aws-rate 0                              | --aws-rate is 0.0: expected a number greater than 0
            lbmanager --min-members -1                          | --min-members is -1: expected 0 or more
            lbmanager plan --wait                               | Unknown option: '--wait'
            lbmanager --wait                                    | Unknown option: '--wait'
            lbmanager status --once                             | Unknown option: '--once'
            """)
    void whatIsWrongIsNamedAndTheExitIs64(String commandLine, String named) {
        String[] words = commandLine.strip().split(" ");

        InProcess.Run run = InProcess.script(words[0])
                .args(Arrays.copyOfRange(words, 1, words.length))
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err())
                .startsWith(words[0] + ": error: ")
                .contains(named)
                .doesNotContain("Unmatched", "index", "Error:", "parameter", "Invalid value")
                .containsPattern("; try '" + words[0] + "( [a-z]+)? --help'\n$")
                .hasLineCount(1);
        assertThat(run.out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ELB_NAME,'a,',64,ELB_NAME contains an empty name",
        "AWS_ENDPOINT_URL,not a url,78,AWS_ENDPOINT_URL is 'not a url': expected an http or https URL",
        "AWS_ENDPOINT_URL,foo,78,AWS_ENDPOINT_URL is 'foo'"
    })
    void nonsenseInAVariableIsNamed(String variable, String value, int exit, String named) {
        InProcess.Run run = InProcess.script("ElbPresence")
                .env("ELB_NAME", "web")
                .env(variable, value)
                .args("--register-only", "--aws-retries", "0", "--instance-id", "i-1")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(named).hasLineCount(1);
    }

    @Test
    void nonsenseThatTheSdkReadsIsNoDefectOfOurs() {
        Run run = ToolRunner.installed("elb-presence")
                .args("--register-only", "--elb", "web", "--instance-id", "i-1")
                .env("AWS_MAX_ATTEMPTS", "x")
                .run();

        assertThat(run.exit()).as("%s", run).isIn(69, 78);
        assertThat(run.err()).contains("check the AWS_ variables").hasLineCount(1);
    }

    @Test
    void helpAndVersionGoToStdoutAndAre0() {
        InProcess.Run help = InProcess.script("ElbPresence").args("--help").run();
        Run version = ToolRunner.installed("elb-presence").args("--version").run();

        assertThat(help.exit()).isZero();
        assertThat(help.out()).contains("Usage: elb-presence").contains("--target-group");
        assertThat(help.err()).isEmpty();
        assertThat(version.out())
                .matches("elb-presence %s, commit (unknown|[0-9a-f]+)(, changed)?, Java %d[.\\d]*\n"
                        .formatted(ToolRunner.version(), ToolRunner.release(ToolRunner.NEWEST_JDK)));
    }
}
