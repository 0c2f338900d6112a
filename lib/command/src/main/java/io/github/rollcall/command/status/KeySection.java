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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Compares lbmanager's keys with the load balancers by the rules of {@code lbmanager plan}. */
@NullMarked
record KeySection(Survey survey, List<PlanReport> plans, String path, String region) {
    private record Difference(Member member, String host, String text) {}

    static KeySection read(StatusOptions options, AwsClients aws, EtcdContacts endpoints) {
        ManagerOptions.Changes changes = options.changes();
        String path = options.configPath();
        try (EtcdConnection etcd = endpoints.connect()) {
            Survey survey = new Survey(etcd, path, ManagerOptions.LoadBalancers.of(aws));
            return new KeySection(survey, survey.plans(changes), path, aws.region());
        }
    }

    AbsentHosts.Keys keys() {
        Set<LoadBalancerId> balancers = survey.keys().balancers();
        return new AbsentHosts.Keys(
                balancers.stream().map(this::nameOf).collect(Collectors.toSet()),
                balancers.stream()
                        .filter(id -> survey.keys().members(id).isExclusive())
                        .collect(Collectors.toMap(
                                this::nameOf, id -> survey.keys().members(id).members())));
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
            boolean isWhole = isSelected.test(name);
            List<Difference> differences = differences(plan, view).stream()
                    .filter(difference -> isWhole || selection.namesHost(difference.host()))
                    .toList();
            if (!isWhole && differences.isEmpty() && !selection.hasNamedHost(view, name)) {
                continue;
            }
            section.rows.add(plan.object());
            Optional<RollcallException> failure = survey.failure(plan.id());
            if (failure.isPresent()) {
                section.fail(List.of(Diagnosis.prefixed(name, failure.get())));
                continue;
            }
            plan.problem().ifPresent(text -> section.problems.add(new Remark(name, Optional.empty(), text)));
            for (Difference difference : differences) {
                Integer port = difference.member().port();
                (view.isInTurn(difference.host(), name) ? section.notes : section.problems)
                        .add(new Remark(
                                name + (port == null ? "" : ":" + port),
                                Optional.of(difference.host()),
                                difference.text()));
            }
        }
        int malformed = survey.keys().malformedCount();
        if (malformed > 0 && selection.isAll()) {
            section.fail(List.of(
                    new RollcallException(ExitCode.DATA, count(malformed, "malformed key") + " below " + path)));
        }
        section.summarize(count(section.rows.size(), "load balancer") + " with keys below " + path);
        return section;
    }

    private List<Difference> differences(PlanReport plan, RegionView view) {
        Optional<String> vpc = view.vpcOf(nameOf(plan.id()));
        List<Difference> differences = new ArrayList<>();
        BiConsumer<Set<Member>, String> add = (members, text) -> members.stream()
                .sorted(Comparator.comparing(Member::toString))
                .forEach(member -> differences.add(
                        new Difference(member, view.instances.value().hostOf(member.id(), vpc), text)));
        plan.changes().ifPresent(changes -> {
            add.accept(changes.register(), "has a key, but is not registered");
            add.accept(changes.deregister(), "is registered, but has no key");
            add.accept(changes.heldBack(), "has no key, and its removal is held back: " + changes.holdReason());
        });
        add.accept(plan.waiting(), "is replaced, and waits until a new member is in service");
        return differences;
    }
}
