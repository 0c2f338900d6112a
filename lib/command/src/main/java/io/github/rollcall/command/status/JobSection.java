package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobReport;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.store.StoreChoice;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.tool.internal.Age;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reports the jobs in a store by the rules of {@code clustercron jobs}. */
@NullMarked
final class JobSection {
    private JobSection() {}

    static StatusSection read(StatusOptions options, AwsClients aws, EtcdContacts endpoints) {
        StoreChoice choice = options.store();
        if (choice instanceof StoreChoice.S3) {
            return read(choice.open(endpoints::connect, () -> aws, Timeline.system()));
        }
        try (EtcdConnection etcd = endpoints.connect()) {
            return read(choice.open(() -> etcd, () -> aws, Timeline.system()));
        }
    }

    private static StatusSection read(JobStore store) {
        JobStore.Listing<Job> jobs = store.jobs();
        return of(store.name(), jobs, Timeline.system().instant());
    }

    static StatusSection of(String store, JobStore.Listing<Job> jobs, Instant now) {
        StatusSection section = new StatusSection(StatusSubject.JOBS);
        section.fail(jobs.malformed());
        if (jobs.found().isEmpty() && jobs.malformed().isEmpty()) {
            section.problems.add(
                    new Remark(store, Optional.empty(), "no job is recorded; check that the jobs use this store"));
        }
        for (Job job : jobs.found()) {
            Remark remark = new Remark("job " + job.name(), job.latest().map(RunRecord::instance), describe(job, now));
            section.members.add(remark);
            if (job.state(now).needsAttention()) {
                section.problems.add(remark);
            } else if (job.isPaused()) {
                section.notes.add(remark);
            }
        }
        section.rows.addAll(JobReport.rows(jobs.found(), now));
        section.summarize(count(jobs.found().size(), "job") + " in " + store);
        return section;
    }

    private static String describe(Job job, Instant now) {
        String lastRun = job.latest()
                .map(run ->
                        ": the last run started " + Age.of(run.started(), now).text() + " ago"
                                + (run.end() == null
                                        ? ""
                                        : " and exited with " + run.end().exit()))
                .orElse("");
        return job.state(now).label()
                + job.pause().map(pause -> " " + JobReport.describe(pause)).orElse(lastRun);
    }
}
