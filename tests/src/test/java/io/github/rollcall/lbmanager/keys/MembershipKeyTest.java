package io.github.rollcall.lbmanager.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipKeyTest {
    @ParameterizedTest
    @CsvSource({
        "elb/ap-southeast-2/loadBalancer1/multiple/i-00000001, elb/ap-southeast-2/loadBalancer1, i-00000001",
        "elb/us-gov-west-1/web/single/i-0123456789abcdef0,     elb/us-gov-west-1/web,            i-0123456789abcdef0",
        "elb/eusc-de-east-1/web/multiple/i-1,                  elb/eusc-de-east-1/web,           i-1",
        "elb/us-isob-east-1/web/multiple/i-1,                  elb/us-isob-east-1/web,           i-1",
        "alb/us-east-1/api/multiple/i-1,                       alb/us-east-1/api,                i-1",
        "alb/us-east-1/api/multiple/i-1:8080,                  alb/us-east-1/api,                i-1:8080",
        "alb/us-east-1/api/multiple/10.0.0.5,                  alb/us-east-1/api,                10.0.0.5",
        "alb/us-east-1/api/multiple/10.0.0.5:80,               alb/us-east-1/api,                10.0.0.5:80",
        "alb/us-east-1/api/multiple/FD00:0::5,                 alb/us-east-1/api,                fd00::5",
        "alb/us-east-1/api/multiple/[fd00::5]:80,              alb/us-east-1/api,                [fd00::5]:80",
        "route53/us-east-1/Z1/Www.Example.com./multiple/10.0.0.5, route53/us-east-1/Z1/www.example.com, 10.0.0.5",
        "route53/eu-west-1/Z1/www.example.com/multiple/10.0.0.5, route53/us-east-1/Z1/www.example.com, 10.0.0.5",
        "route53/eusc-de-east-1/Z1/www.example.com/multiple/10.0.0.5, route53/eusc-de-east-1/Z1/www.example.com, 10.0.0.5",
        "route53/cn-northwest-1/Z1/www.example.com/multiple/10.0.0.5, route53/cn-north-1/Z1/www.example.com, 10.0.0.5",
        "route53/us-gov-east-1/Z1/www.example.com/multiple/10.0.0.5, route53/us-gov-west-1/Z1/www.example.com, 10.0.0.5",
        "route53/us-isob-east-1/Z1/www.example.com/multiple/10.0.0.5, route53/us-isob-east-1/Z1/www.example.com, 10.0.0.5",
        "route53/us-east-1/Z1/*.example.com/single/fd00::5,    route53/us-east-1/Z1/*.example.com, fd00::5",
    })
    void aKeyGivesAMember(String key, String balancer, String member) {
        MemberKey parsed = MemberKey.parse(key);

        assertThat(LoadBalancerId.of(parsed.balancer())).hasToString(balancer);
        assertThat(parsed.member()).hasToString(member);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "\"\",                                       it has no TYPE/REGION/NAME/CLASS before the member",
                "elb,                                      it has no TYPE/REGION/NAME/CLASS before the member",
                "/i-1,                                     '' is not a type: expected elb, alb or route53",
                "nlb/us-east-1/web/multiple/i-1,           'nlb' is not a type: expected elb, alb or route53",
                "ELB/us-east-1/web/multiple/i-1,           'ELB' is not a type: expected elb, alb or route53",
                "elb/us-east-1/web/i-1,                    expected elb/REGION/NAME/CLASS/INSTANCE",
                "elb/us-east-1/web/multiple/i-1/x,         expected elb/REGION/NAME/CLASS/INSTANCE",
                "route53/us-east-1/Z1/multiple/10.0.0.5,   expected route53/REGION/ZONE_ID/FQDN/CLASS/IP",
                "elb//web/multiple/i-1,                    '' is not a region such as us-east-1",
                "elb/virginia/web/multiple/i-1,            'virginia' is not a region such as us-east-1",
                "elb/us-east-1/we b/multiple/i-1,          'we b' is not a name of at most 32 letters",
                "elb/us-east-1/web/Multiple/i-1,           'Multiple' is not a class: expected single or multiple",
                "elb/us-east-1/web/multiple/,              '' is not an instance id such as i-0123456789abcdef0",
                "elb/us-east-1/web/multiple/10.0.0.5,      '10.0.0.5' is not an instance id",
                "elb/us-east-1/web/multiple/i-xyz,         'i-xyz' is not an instance id",
                "alb/us-east-1/api/multiple/web:80,        'web' is not an address",
                "alb/us-east-1/api/multiple/i-1:0,         '0' is not a port",
                "alb/us-east-1/api/multiple/i-1:65536,     '65536' is not a port",
                "alb/us-east-1/api/multiple/i-xyz,         'i-xyz' is not an instance id",
                "alb/us-east-1/api/multiple/[10.0.0.5:80,  '[10.0.0.5' is not an address",
                "alb/us-east-1/api/multiple/10.0.0.5]:80,  '10.0.0.5]' is not an address",
                "alb/us-east-1/api/multiple/i-[0]1:80,     'i-[0]1' is not an instance id",
                "route53/us-east-1/Z1/www..com/multiple/10.0.0.5, 'www..com' is not a whole domain name",
                "route53/us-east-1/Z1/www/multiple/10.0.0.5,      'www' is not a whole domain name",
                "route53/us-east-1/hostedzone/Z1/www.com/multiple/10.0.0.5, expected route53/REGION/ZONE_ID/FQDN",
                "route53/us-east-1/z1/www.com/multiple/10.0.0.5,  'z1' is not a hosted zone",
                "route53/us-east-1/Z1/www.com/multiple/i-1,       'i-1' is not an instance id",
            })
    void aMalformedKeyGivesOneSentence(String key, String sentence) {
        assertThatThrownBy(() -> MemberKey.parse(key))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(sentence);
    }

    @Test
    void whatAnInstanceAnnouncesItselfUnderNamesNoMember() {
        BalancerKey key = BalancerKey.parse("elb/us-east-1/web/multiple");

        assertThat(LoadBalancerId.of(key)).hasToString("elb/us-east-1/web");
    }
}
