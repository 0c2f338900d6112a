package io.github.rollcall.script.internal.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.assertj.core.api.Assertions.tuple;

import io.github.rollcall.compatibility.Format;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the sample of the records that have an optional field. */
class StoredRecordFieldsTest {
    @ParameterizedTest
    @EnumSource(from = "V7")
    void eachOptionalFieldIsRead(Format format) {
        DeregistrationFiles files =
                new DeregistrationFiles(format.sample().resolve("members-out-with-fields"), problem -> fail(problem));

        assertThat(files.all())
                .extracting(
                        record -> record.member().id(),
                        Deregistration::isHeld,
                        Deregistration::job,
                        record -> record.roll().matches("\\p{XDigit}{24}"))
                .containsExactlyInAnyOrder(
                        tuple("10.0.0.1", true, "", false),
                        tuple("10.0.0.2", false, "patch", false),
                        tuple("10.0.0.4", false, "", true));
    }
}
