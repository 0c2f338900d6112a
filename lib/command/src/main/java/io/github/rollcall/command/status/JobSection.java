package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.coordination.RunningJobs;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobReport;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.store.StoreChoice;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.tool.internal.Age;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reports the jobs in a store by the rules of {@code clustercron jobs}. */
@NullMarked
record JobSection(String store, JobStore.Listing<Job> jobs, Instant now) {
    static JobSection read(StatusOptions options, AwsClients aws, EtcdContacts endpoints) {
        StoreChoice choice = options.store();
        if (choice instanceof StoreChoice.S3) {
            return read(choice.open(endpoints::connect, () -> aws, Timeline.system()));
        }
        try (EtcdConnection etcd = endpoints.connect()) {
            return read(choice.open(() -> etcd, () -> aws, Timeline.system()));
        }
    }

    private static JobSection read(JobStore store) {
        JobStore.Listing<Job> jobs = store.jobs();
        return new JobSection(store.name(), jobs, Timeline.system().instant());
    }

    StatusSection section(FleetSelection selection) {
        StatusSection section = new StatusSection(StatusSubject.JOBS);
        section.fail(jobs.malformed());
        if (jobs.found().isEmpty() && jobs.malformed().isEmpty()) {
            section.problems.add(
                    new Remark(store, Optional.empty(), "no job is recorded; check that the jobs use this store"));
        }
        List<Job> shown = new ArrayList<>();
        for (Job job : jobs.found()) {
            Optional<String> host = job.latest().map(RunRecord::instance);
            List<RunningJobs.Run> running = RunningJobs.of(job).stream()
                    .filter(run -> selection.namesHost(run.instance()))
                    .toList();
            running.forEach(run -> section.notes.add(new Remark(
                    "job " + job.name(),
                    Optional.of(run.instance()),
                    "running for " + Age.of(run.started(), now).text())));
            boolean isSelected = !selection.isOnlyHosts()
                    || host.filter(selection::namesHost).isPresent();
            if (isSelected) {
                add(section, job, new Remark("job " + job.name(), host, describe(job)));
            }
            if (isSelected || !running.isEmpty()) {
                shown.add(job);
            }
        }
        section.rows.addAll(JobReport.rows(shown, now));
        section.summarize(count(shown.size(), "job") + " in " + store);
        return section;
    }

    private void add(StatusSection section, Job job, Remark remark) {
        section.members.add(remark);
        if (job.state(now).needsAttention()) {
            section.problems.add(remark);
        } else if (job.isPaused()) {
            section.notes.add(remark);
        }
    }

    private String describe(Job job) {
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
