package io.github.rollcall.check.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The check of a command shows no value of an assignment. */
class CommandCheckTest {
    @Test
    void anAssignmentIsShownWithoutItsValue() {
        Finding finding = CommandCheck.executable("PGPASSWORD=x/example");

        assertThat(finding.detail()).isEqualTo("'PGPASSWORD': no such command");
        assertThat(finding.remedy()).contains("env NAME=VALUE");
    }
}
