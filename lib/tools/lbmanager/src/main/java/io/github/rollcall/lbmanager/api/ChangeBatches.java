package io.github.rollcall.lbmanager.api;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

/** Divides changes into batches that Route 53 accepts. An UPSERT counts twice toward both limits. */
@NullMarked
final class ChangeBatches {
    private static final int MOST_VALUES = 1_000;
    private static final int MOST_CHARACTERS = 32_000;

    private ChangeBatches() {}

    /** Returns the batches. A deletion comes after all other changes, so a name always keeps an address if it can. */
    static List<List<Change>> of(List<Change> changes) {
        List<Change> ordered = new ArrayList<>(changes);
        ordered.sort((a, b) -> Boolean.compare(a.action() == ChangeAction.DELETE, b.action() == ChangeAction.DELETE));
        List<List<Change>> batches = new ArrayList<>();
        int values = 0;
        int characters = 0;
        for (Change change : ordered) {
            int weight = change.action() == ChangeAction.UPSERT ? 2 : 1;
            List<ResourceRecord> records = change.resourceRecordSet().resourceRecords();
            int moreValues = weight * records.size();
            int moreCharacters =
                    weight * records.stream().mapToInt(r -> r.value().length()).sum();
            if (batches.isEmpty()
                    || values + moreValues > MOST_VALUES
                    || characters + moreCharacters > MOST_CHARACTERS) {
                batches.add(new ArrayList<>());
                values = 0;
                characters = 0;
            }
            batches.get(batches.size() - 1).add(change);
            values += moreValues;
            characters += moreCharacters;
        }
        return batches;
    }
}
