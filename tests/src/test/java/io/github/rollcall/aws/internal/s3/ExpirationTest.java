package io.github.rollcall.aws.internal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the forms of the header {@code x-amz-expiration}. */
class ExpirationTest {
    private static final String DATE = "Wed, 04 Mar 2026 00:00:00 GMT";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    expiry-date="DATE", rule-id="daily" | the lifecycle rule 'daily'
                    rule-id="100%",expiry-date="DATE"   | the lifecycle rule '100%'
                    expiry-date="DATE", rule-id=""      | a lifecycle rule
                    expiry-date="DATE"                  | a lifecycle rule
                    """)
    void aDateIsAnExpiration(String header, String rule) {
        assertThat(Expiration.parse(header.replace("DATE", DATE)).map(found -> found.describe("s3://backups")))
                .contains(rule + " deletes objects in s3://backups (the newest on " + DATE + ")");
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"NotImplemented", "expiry-date=\"\"", "expiry-date=\"Wed", "rule-id=\"daily\""})
    void anyOtherValueIsIgnored(String header) {
        assertThat(Expiration.parse(header)).isEmpty();
    }
}
