package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lbmanager.ManagerOptions;
import io.github.rollcall.lbmanager.Survey;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.status.PlanReport;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Compares lbmanager's keys with the load balancers by the rules of {@code lbmanager plan}. */
@NullMarked
record KeySection(Survey survey, List<PlanReport> plans, String path, String region) {
    static KeySection read(StatusOptions options, AwsClients aws, EtcdContacts endpoints) {
        ManagerOptions.Changes changes = options.changes();
        String path = options.configPath();
        try (EtcdConnection etcd = endpoints.connect()) {
            Survey survey = new Survey(etcd, path, ManagerOptions.LoadBalancers.of(aws));
            return new KeySection(survey, survey.plans(changes), path, aws.region());
        }
    }

    /** Returns the member that the keys want, for each load balancer of class {@code single} in this region. */
    Map<String, Set<Member>> singles() {
        return survey.keys().balancers().stream()
                .filter(id -> survey.keys().members(id).memberClass().isExclusive())
                .collect(Collectors.toMap(
                        this::nameOf, id -> survey.keys().members(id).members()));
    }

    /** Returns the name that the other subjects use. Names of other regions and of Route 53 keep the form of their keys. */
    private String nameOf(LoadBalancerId id) {
        if (!id.region().equals(region)) {
            return id.toString();
        }
        return switch (id.kind()) {
            case ELB -> "elb/" + id.name();
            case ALB -> "tg/" + id.name();
            case ROUTE53 -> id.toString();
        };
    }

    StatusSection section(RegionView view, FleetSelection selection) {
        StatusSection section = new StatusSection(StatusSubject.KEYS);
        Predicate<String> isSelected = selection.balancersIn(view);
        for (PlanReport plan : plans) {
            String name = nameOf(plan.id());
            if (!isSelected.test(name)) {
                continue;
            }
            section.rows.add(plan.object());
            Optional<RollcallException> failure = survey.failure(plan.id());
            if (failure.isPresent()) {
                section.fail(List.of(Diagnosis.prefixed(name, failure.get())));
                continue;
            }
            plan.problem().ifPresent(text -> section.problems.add(new Remark(name, Optional.empty(), text)));
            BiConsumer<Set<Member>, String> report = (members, text) -> members.stream()
                    .sorted(Comparator.comparing(Member::toString))
                    .forEach(member -> section.problems.add(new Remark(
                            name + (member.port() == null ? "" : ":" + member.port()),
                            Optional.of(view.instances.value().hostOf(member.id(), view.vpcOf(name))),
                            text)));
            plan.changes().ifPresent(changes -> {
                report.accept(changes.register(), "has a key, but is not registered");
                report.accept(changes.deregister(), "is registered, but has no key");
                report.accept(changes.heldBack(), "has no key, and its removal is held back: " + changes.holdReason());
            });
            report.accept(plan.waiting(), "is replaced, and waits until a new member is in service");
        }
        int malformed = survey.keys().malformedCount();
        if (malformed > 0 && selection.isAll()) {
            section.fail(List.of(
                    new RollcallException(ExitCode.DATA, count(malformed, "malformed key") + " below " + path)));
        }
        section.summarize(count(section.rows.size(), "load balancer") + " with keys below " + path);
        return section;
    }
}
