package io.github.rollcall.lbmanager.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

class ChangeBatchesTest {
    private static Change change(ChangeAction action, int values, int length) {
        ResourceRecord value =
                ResourceRecord.builder().value("f".repeat(length)).build();
        return Change.builder()
                .action(action)
                .resourceRecordSet(set -> set.resourceRecords(Collections.nCopies(values, value)))
                .build();
    }

    @Test
    void anUpsertCountsTwiceTowardBothLimits() {
        Change many = change(ChangeAction.UPSERT, 250, 8);
        Change wide = change(ChangeAction.UPSERT, 210, 39);

        assertThat(ChangeBatches.of(List.of(many, many, many))).containsExactly(List.of(many, many), List.of(many));
        assertThat(ChangeBatches.of(List.of(wide, wide))).hasSize(2);
    }

    @Test
    void aDeletionComesLast() {
        Change delete = change(ChangeAction.DELETE, 400, 8);
        Change upsert = change(ChangeAction.UPSERT, 400, 8);

        assertThat(ChangeBatches.of(List.of(delete, upsert))).containsExactly(List.of(upsert), List.of(delete));
    }
}
