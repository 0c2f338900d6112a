package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextTableTest {
    @Test
    void columnsAreAlignedAndNothingTrails() {
        TextTable table = new TextTable("TARGET", "STATE")
                .row("elb/a-long-name", "InService")
                .row("tg/b", null);

        assertThat(table).hasToString("""
                TARGET           STATE
                elb/a-long-name  InService
                tg/b             -
                """);
    }

    @Test
    void aCellIsOneLine() {
        assertThat(new TextTable("A").row("x\ny")).hasToString("A\nx\\ny\n");
    }
}
