package io.github.rollcall.containers.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.rollcall.containers.replica.InspectedReplica;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.containers.replica.ServiceDefinition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link SampleReplicas} explains the cells. The last cell has a part of each expected sentence. */
class DeploymentPlanTest {
    private static DeploymentPlan plan(String old, String release, String options) throws IOException {
        SampleReplicas sample = new SampleReplicas(old, release);
        return new DeploymentPlan(
                definition("{}"), sample.old, sample.release, List.of(), sample.aws, SampleReplicas.request(options));
    }

    static void assertSentences(List<Objection> actual, String expected) {
        List<String> parts = expected == null ? List.of() : List.of(expected.split(" & ", -1));
        assertThat(actual)
                .zipSatisfy(
                        parts,
                        (objection, part) -> assertThat(objection.sentence()).contains(part));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api                           | api                          |                     |
            api                           | api admin                    |                     |
            api invalid                   | api                          |                     |
            api                           | invalid                      |                     | a label is ignored; correct the label
            api                           | api single                   |                     | with class single
            api                           | READY                        | leave=api           | names no target; correct its label, or see
            api                           | api typo=missing             |                     | #if-a-deployment-is-refused
            api                           | admin                        |                     | no longer names alb/us-east-1/api; correct its label, or see
            api                           | api single                   |                     | before it is verified; see
            single                        | single                       |                     | with class single
            single                        | api                          | leave=single        |
            api                           | typo=missing                 |                     | typo: the load balancer & no longer names alb/us-east-1/api
            api                           | api admin typo=missing       |                     | alb/us-east-1/typo: the load balancer
            READY                         | typo=missing                 |                     | does not exist
            api                           | api typo=denied              |                     | denied; see
            api=down                      | api=down                     |                     | down; try again when AWS responds
            api=down FAILING              | api=down                     |                     | try again
            api=down UNHEALTHY            | api=down                     |                     |
            api=down STOPPED              | api=down typo=missing        |                     | typo
            api=down UNHEALTHY, api=down  | api=down                     |                     | try again
            api=unverified                | api=unverified               | unverified=api      |
            api                           | READY                        |                     | no longer names & names no target
            api                           | READY                        | leave=api           | names no target
            api                           | READY                        | no-target           | no longer names
            api                           | READY                        | leave=api no-target |
            api                           | admin                        | leave=api           |
            api                           | api admin                    | leave=api           | still names alb/us-east-1/api
            api gone=missing              | api                          |                     | no longer names alb/us-east-1/gone
            api gone=missing              | api                          | leave=gone          |
            api gone=denied               | api                          | leave=gone          | alb/us-east-1/gone: denied
            api, admin                    | api                          |                     | no longer names alb/us-east-1/admin
            fixed                         | api                          |                     | may be registered by hand
            fixed                         | elb                          |                     | host port 3000 closes & may be registered by hand
            fixed                         | api                          | adopt               | is in no target of the release
            fixed hand=IN_SERVICE         | api                          | adopt               |
            fixed hand=unverified         | api=unverified               | adopt               |
            fixed                         | elb                          | adopt               | host port 3000 closes
            fixed STOPPED                 | api                          | adopt               |
            fixed, api                    | api                          | adopt               |
            own hand=IN_SERVICE           | api                          |                     | may be registered by hand
            own                           | api                          |                     |
            fixed                         | READY                        | no-target           |
            fixed api                     | api admin                    |                     |
            fixed api hand=IN_SERVICE     | api admin                    |                     | may be registered by hand
            hand=OUT_OF_SERVICE           | api                          |                     | may be registered by hand
            hand=DRAINING                 | api                          |                     |
            fixed api                     | fixed api                    |                     | host port 3000
            fixed api STOPPED             | fixed api                    |                     |
            api                           | fixed api, fixed api         |                     | host port 3000
            api                           | fixed                        | leave=api no-target |
            api                           | api unchecked                |                     |
            elb                           | elb unchecked                |                     | add a health check
            READY                         | unchecked                    | no-target           | add a health check
            api=unverified                | api=unverified unchecked     | unverified=api      | add a health check
            elb api=UNUSED                | elb api unchecked            |                     | add a health check
            api a.yaml                    | api a.yaml                   |                     |
            api a.yaml live/a.yaml        | api a.yaml                   |                     | live/a.yaml; name all files of this release with --file
            api a.yaml live.env           | api a.yaml                   | --file              | with --env-file
            api a.yaml live.env           | api a.yaml                   | --env-file          |
            api a.yaml                    | api /old1/a.yaml             |                     |
            api compose.yaml live.yaml    | api                          |                     |
            api compose.yaml live.env     | api                          |                     | with --env-file
            """)
    void refusals(String old, String release, String options, String expected) throws IOException {
        assertSentences(plan(old, release, options).refusals(), expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            api a.yaml            | api a.yaml         |                                           |
            api compose.yaml docker-compose.override.yml | api |                                   |
            api /new1/compose.yml | api                |                                           |
            api compose.yaml b.yaml | api              |                                           | from b.yaml, and the deployment is refused unless
            api live/compose.yaml | api                |                                           | from live/compose.yaml, and
            api a.yaml b.yaml     | api a.yaml         | --file                                    | only the old replicas were configured from b.yaml
            api a.yaml            | api a.yaml b.yaml  |                                           | only the new replicas are configured from b.yaml
            api a.yaml            | api a.yaml b.yaml  | --file                                    |
            api                   | api                | leave=x unverified=y no-target            | --leave has no & --unverified has no & --no-target has no
            api                   | admin              | leave=api unverified=api unverified=admin |
            api                   | READY              | leave=api no-target                       |
            api admin=UNUSED      | api admin          |                                           | admin is not verified
            api admin=UNUSED      | api                | leave=admin                               |
            api, api, api         | api, api           |                                           | has 3 replicas, and its file reduces them to 2; if you have scaled
            api, api, api         | api, api           | replicas=2                                |
            api, api renamed      | api                |                                           |
            api anonymous         | api anonymous      |                                           | /data, which stays in the volume old1
            """)
    void warnings(String old, String release, String options, String expected) throws IOException {
        assertSentences(plan(old, release, options).warnings(), expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            READY                   | {}                          |            | 1
            READY, STOPPED, CREATED | {}                          |            | 1
            STOPPED, CREATED        | {}                          |            | 1
            READY, renamed          | {}                          |            | 1
            READY, RESTARTING       | {}                          |            | the service has 2 replicas
            PAUSED                  | {}                          |            | Compose cannot add replicas while old1 is paused
            STOPPED, STOPPED        | {}                          |            | the service has 2 replicas
            READY, READY            | {"scale": 3}                |            | 3
            READY                   | {"deploy": {"replicas": 2}} |            | 2
            READY                   | {"scale": 3}                | replicas=4 | 4
            READY                   | {"scale": 0}                |            | the service's file asks for no replica
            READY                   | {"container_name": "api"}   |            | two replicas cannot have the same container_name
                                    | {}                          |            | the project shop has no replica of api
            """)
    void theNumberOfNewReplicas(String existing, String settings, String options, String expected) throws IOException {
        ServiceDefinition definition = definition(settings);
        Supplier<Integer> count = () -> DeploymentPlan.count(
                definition, new SampleReplicas(existing, null).old, SampleReplicas.request(options));

        if (expected.matches("\\d")) {
            assertThat(count.get()).hasToString(expected);
        } else {
            assertThatThrownBy(count::get).hasMessageStartingWith(expected).hasFieldOrPropertyWithValue("exit", 78);
        }
    }

    @Test
    void hooksAndOneOffServicesAreSkippedJobs() throws IOException {
        String settings = """
                {"pre_stop": [], "post_start": [], "depends_on": {
                  "db": {"condition": "service_healthy"}, "migrate": {"condition": "service_completed_successfully"}}}
                """;

        assertThat(definition(settings).skippedJobs()).containsExactly("the pre_stop hook", "the service migrate");
    }

    @ParameterizedTest
    @CsvSource({
        "2.9.0, true",
        "2.26.1, true",
        "2.29.2, true",
        "2.29.3, false",
        "2.29.10, false",
        "2.40.3, false",
        "5.5.1, false",
        "'', false"
    })
    void aProviderAndAnOldComposeAreReported(String version, boolean isOld) throws IOException {
        ServiceDefinition definition =
                definition("{\"depends_on\": {\"db\": {}, \"cache\": {}}}, \"db\": {\"provider\": {}}, \"cache\": {}");
        Replica replica = new InspectedReplica()
                .label("com.docker.compose.version", version)
                .read();

        DeploymentPlan plan = new DeploymentPlan(
                definition,
                List.of(replica),
                List.of(replica),
                List.of(),
                new MemberStates(Map.of(), Map.of()),
                SampleReplicas.request(null));

        assertSentences(plan.warnings(), "the provider db" + (isOld ? " & Compose 2.29.3 or later" : ""));
    }

    private static ServiceDefinition definition(String settings) throws IOException {
        return ServiceDefinition.of(
                new ObjectMapper().readTree("{\"name\": \"shop\", \"services\": {\"api\": " + settings + "}}"), "api");
    }
}
