package io.github.rollcall.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberKeyTest {
    private static final List<String> VALID = List.of(
            "elb/us-gov-west-1/web/single/i-0123456789abcdef0",
            "alb/us-east-1/api/multiple/i-1:8080",
            "alb/us-east-1/api/multiple/[fd00::5]:80",
            "alb/us-east-1/api/multiple/fd00::5",
            "route53/eu-west-1/Z1/*.example.com/multiple/10.0.0.5");

    @Test
    void aCanonicalKeyIsPrintedAsItWasGiven() {
        VALID.forEach(key -> assertThat(MemberKey.parse(key)).hasToString(key));
        assertThat(MemberKey.parse("route53/us-east-1/Z1/Www.Example.com./single/FD00:0::5"))
                .hasToString("route53/us-east-1/Z1/www.example.com/single/fd00::5");
    }

    @ParameterizedTest
    @CsvSource({
        "elb/us-east-1a/web/multiple/i-1,                            Availability Zone of us-east-1",
        "route53/us-east-1//hostedzone/Z1/a.com/multiple/10.0.0.5,   without /hostedzone/",
        "route53/us-east-1/hostedzone/Z1/a.com/multiple/10.0.0.5,    without /hostedzone/",
        "alb/us-east-1/api-/multiple/i-1,                            is not a name",
        "alb/us-east-1/api/multiple/i-1:65536,                       is not a port",
        "alb/us-east-1/api/multiple/i-1:080,                         is not a port",
        "elb/us-east-1/web/multiple/i-1:80,                          is not an instance id",
    })
    void aCommonMistakeIsExplained(String key, String explanation) {
        assertThatThrownBy(() -> MemberKey.parse(key))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(explanation);
    }

    @Test
    void anOverlongKeyIsRefusedWithAShortMessage() {
        assertThatThrownBy(() -> MemberKey.parse("elb/us" + "-a".repeat(4_000) + "/web/multiple/i-1"))
                .hasMessage("it has 8023 characters; the limit is 1024");
        assertThatThrownBy(() -> MemberKey.parse("elb/us" + "-a".repeat(400) + "-1/web/multiple/i-1"))
                .hasMessageEndingWith("...' is not a region such as us-east-1");
    }

    @Test
    void aMutatedKeyIsRefusedOrSurvivesARoundTrip() {
        Random random = new Random(33);
        String alphabet = "/-.:[]*_019afzAZ \n\u00e9";
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            StringBuilder key = new StringBuilder(VALID.get(random.nextInt(VALID.size())));
            int at = random.nextInt(key.length());
            String inserted = String.valueOf(alphabet.charAt(random.nextInt(alphabet.length())));
            key.replace(at, at + random.nextInt(4), inserted.repeat(random.nextInt(10) == 0 ? 900 : random.nextInt(3)));
            MemberKey parsed;
            try {
                parsed = MemberKey.parse(key.toString());
            } catch (IllegalArgumentException e) {
                assertThat(e).isExactlyInstanceOf(IllegalArgumentException.class);
                assertThat(e.getMessage()).hasSizeLessThan(200);
                continue;
            }
            accepted++;
            assertThat(MemberKey.parse(parsed.toString())).isEqualTo(parsed);
        }
        assertThat(accepted).isBetween(500, 19_500);
    }

    @Test
    void aKeyIsParsedWithOnlyTheLibraryOnTheClassPath() throws Exception {
        URL[] library = Stream.of(MemberKey.class, Member.class, Tool.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(library, ClassLoader.getPlatformClassLoader())) {
            for (String key : VALID) {
                assertThat(loader.loadClass(MemberKey.class.getName())
                                .getMethod("parse", String.class)
                                .invoke(null, key))
                        .hasToString(key);
            }
        }
    }

    @Test
    void theSegmentsTellWhetherAKeyHasAMember() {
        assertThat(VALID).allMatch(MemberKey::hasMember);
        assertThat(VALID).noneMatch(key -> MemberKey.hasMember(key.substring(0, key.lastIndexOf('/'))));
    }

    @Test
    void thePathIsAddedAndRemoved() {
        ConfigPath path = ConfigPath.of("/lbManager//");

        assertThat(path.key("elb/x")).isEqualTo("/lbManager/elb/x");
        assertThat(path.relative("/lbManager/elb/x")).isEqualTo("elb/x");
        assertThat(path.relative("/lbManager2/elb/x")).isEqualTo("/lbManager2/elb/x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "lbManager", "/a//b", "/a b", "/\u00e9"})
    void aMalformedPathNamesTheOption(String option) {
        assertThatThrownBy(() -> ConfigPath.of(option))
                .isInstanceOf(RollcallException.class)
                .hasMessageStartingWith("--config-path");
    }
}
