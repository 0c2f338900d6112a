package io.github.rollcall.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.github.rollcall.compatibility.LibraryApi;
import io.github.rollcall.harness.Library;
import io.github.rollcall.lifecycle.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which package of the library may use which other, and whose types stay where. */
class PackagesTest {
    private static final String ROOT = "io.github.rollcall.";

    /** These packages may use only the listed ones, although their modules can reach more. */
    private static final Map<String, List<String>> SHARED = Map.of(
            "tool", List.of(),
            "check", List.of("tool"),
            "process", List.of("check", "tool"),
            "ec2", List.of("check", "tool"),
            "aws", List.of("ec2", "check", "tool"),
            "loadbalancer", List.of("aws", "ec2", "check", "tool"),
            "etcd", List.of("check", "tool"),
            "membership", List.of("lifecycle", "etcd", "loadbalancer", "aws", "ec2", "check", "tool"));

    private static final List<String> TOOLS =
            List.of("elbpresence", "lbmanager", "clustercron", "etcdcluster", "containers", "maintenance", "command");

    private static final JavaClasses LIBRARY = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("io/github/rollcall/harness/"))
            .importPackages("io.github.rollcall");

    private static final DescribedPredicate<JavaClass> INTERNAL =
            DescribedPredicate.describe("internal", type -> type.getName().contains(".internal."));

    static Stream<String> shared() {
        return SHARED.keySet().stream();
    }

    static Stream<String> tools() {
        return TOOLS.stream();
    }

    /** A rule passes for a module whose classes are missing from the class path. */
    @Test
    void everySourceFileIsChecked() throws IOException {
        assertThat(Library.sources())
                .map(file -> file.toString()
                        .replaceAll(".*/src/main/java/|\\.java$", "")
                        .replace('/', '.'))
                .filteredOn(name -> !name.endsWith(".package-info") && !LIBRARY.contain(name))
                .isEmpty();
    }

    @Test
    void packagesAreFreeOfCycles() {
        slices().assignedFrom(packagesWithTheirInternals())
                .should()
                .beFreeOfCycles()
                .check(LIBRARY);
    }

    @Test
    void internalPackagesAreFreeOfCycles() {
        slices().matching(ROOT + "(**)").should().beFreeOfCycles().check(LIBRARY.that(INTERNAL));
    }

    /** A type of the library's interface keeps its package, so the other packages of its tool may use it. */
    @ParameterizedTest
    @MethodSource("tools")
    void theImportsOfAToolPointOneWay(String name) {
        assertThat(LIBRARY).filteredOn(type -> isIn(type, name)).isNotEmpty().noneMatch(INTERNAL);
        slices().matching(ROOT + "(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(DescribedPredicate.alwaysTrue(), ours(type -> LibraryApi.has(type.getName())))
                .check(LIBRARY.that(ours(type -> isIn(type, name))));
    }

    @ParameterizedTest
    @MethodSource("tools")
    void everyPackageOfAToolIsDescribed(String name) throws IOException {
        assertThat(Library.sources())
                .filteredOn(file -> file.toString().contains("/rollcall/" + name + "/"))
                .isNotEmpty()
                .allSatisfy(file ->
                        assertThat(file.resolveSibling("package-info.java")).exists());
    }

    @Test
    void noTwoFilesHaveTheSameName() {
        assertThat(LIBRARY)
                .filteredOn(PackagesTest::isSourceFile)
                .extracting(JavaClass::getSimpleName)
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    private static boolean isSourceFile(JavaClass type) {
        return type.isTopLevelClass() && !type.getSimpleName().equals("package-info");
    }

    /**
     * A package and its internal packages form one unit, because the internal types use the public types that call them. So does a
     * tool, whose packages have their own rule.
     */
    private static SliceAssignment packagesWithTheirInternals() {
        return new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getPackageName().startsWith(ROOT)
                        ? SliceIdentifier.of(TOOLS.stream()
                                .filter(tool -> isIn(type, tool))
                                .findFirst()
                                .orElse(type.getPackageName().replaceFirst("\\.internal(\\..*)?$", "")))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "packages with their internal packages";
            }
        };
    }

    @ParameterizedTest
    @MethodSource("shared")
    void aSharedPackageUsesOnlyThoseBelowIt(String name) {
        List<String> allowed = new ArrayList<>(SHARED.get(name));
        allowed.add(name);
        noClasses()
                .that()
                .resideInAPackage(ROOT + name + "..")
                .should()
                .dependOnClassesThat(ours(c -> allowed.stream().noneMatch(other -> isIn(c, other))))
                .allowEmptyShould(true)
                .check(LIBRARY);
    }

    @Test
    void typesOfAwsStayWhereTheyAreTranslated() {
        only(
                "software.amazon.awssdk..",
                "aws",
                "ec2",
                "loadbalancer",
                "lifecycle",
                // Its method client takes a builder of the SDK.
                "script.Rollcall",
                "lbmanager.api",
                "script.internal",
                "maintenance",
                "command",
                "clustercron.election",
                "membership.internal",
                "lbmanager.check",
                "etcdcluster");
    }

    /** A script that calls a method also depends on the types in its signature. */
    @Test
    void theApiNamesOnlyTypesOfTheApi() {
        List<JavaMember> api = LIBRARY.stream()
                .filter(PackagesTest::isApi)
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC)
                        || member.getModifiers().contains(JavaModifier.PROTECTED))
                .toList();

        assertThat(api)
                .isNotEmpty()
                .filteredOn(member -> member.getAllInvolvedRawTypes().stream()
                        .anyMatch(type -> type.getName().startsWith(ROOT) && !LibraryApi.has(type.getName())))
                .isEmpty();
    }

    private static boolean isApi(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && LibraryApi.has(type.getName())
                && type.getEnclosingClass().map(PackagesTest::isApi).orElse(true);
    }

    /** The hooks' own rules read the value, and only the two sequences report it. */
    @Test
    void onlyTheSequencesReportThatAnInstanceIsOut() {
        assertThat(LIBRARY.get(Progress.class).getField("OUT").getAccessesToSelf())
                .extracting(access -> access.getOriginOwner().getSimpleName())
                .containsOnly("Progress", "HookRules", "LeaveSteps", "MembershipLoop");
    }

    /** These packages hold the rules that depend on time. The other packages time real sockets and processes, or stamp records. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "lifecycle",
                "loadbalancer",
                "membership",
                "elbpresence",
                "script",
                "maintenance",
                "command",
                "lbmanager.announce",
                "lbmanager.check",
                "lbmanager.keys",
                "lbmanager.reconcile",
                "lbmanager.status",
                "lbmanager.v2",
                "containers.discovery",
                "containers.publish",
                "containers.replica",
                "containers.deploy",
                "containers.check",
                "containers.status",
                "clustercron.election",
                "etcdcluster.snapshot",
                "etcdcluster.history",
                "etcdcluster.observe",
                "etcdcluster.decide",
                "etcdcluster.start",
                "etcdcluster.health",
                "etcdcluster.watch"
            })
    void rulesDoNotReadTheSystemClock(String name) {
        assertThat(LIBRARY)
                .filteredOn(type -> isIn(type, name))
                .isNotEmpty()
                .flatExtracting(JavaClass::getCodeUnitAccessesFromSelf)
                .filteredOn(call -> call.getTarget()
                        .getFullName()
                        .matches(
                                "java\\.lang\\.System\\.(nanoTime|currentTimeMillis).*|java\\.time\\.\\w+\\.now\\(\\)"))
                .isEmpty();
    }

    @Test
    void oneClassReadsAutoScalingGroups() {
        assertThat(LIBRARY)
                .flatExtracting(JavaClass::getCodeUnitAccessesFromSelf)
                .filteredOn(call -> call.getName().matches("describeAutoScaling(Instances|Groups).*"))
                .extracting(call -> call.getOriginOwner().getSimpleName())
                .containsOnly("AutoScalingReader");
    }

    @Test
    void typesOfJetcdStayInEtcd() {
        only("io.etcd..", "etcd");
        only("io.grpc..", "etcd");
        only("io.netty..", "etcd");
    }

    @Test
    void typesOfPicocliStayInOptions() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "tool..")
                .and()
                .haveNameNotMatching(".*Options(\\$.*)?")
                .and()
                // This class runs beside a tool's own library, which can have another version.
                .doNotHaveSimpleName("CommandDescriber")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("picocli..")
                .check(LIBRARY);
    }

    @Test
    void theProcessIsEndedInToolAndProcessOnly() {
        DescribedPredicate<JavaClass> elsewhere =
                DescribedPredicate.describe("outside tool and process", c -> !isIn(c, "tool") && !isIn(c, "process"));
        noClasses()
                .that(elsewhere)
                .should()
                .callMethod(System.class, "exit", int.class)
                .orShould()
                .callMethod(Runtime.class, "exit", int.class)
                .orShould()
                .callMethod(Runtime.class, "halt", int.class)
                .check(LIBRARY);
    }

    private static void only(String types, String... packages) {
        DescribedPredicate<JavaClass> elsewhere = DescribedPredicate.describe(
                "outside " + String.join(", ", packages),
                c -> Stream.of(packages)
                        .noneMatch(name -> isIn(c, name) || c.getName().equals(ROOT + name)));
        noClasses()
                .that(elsewhere)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(types)
                .allowEmptyShould(true)
                .check(LIBRARY);
    }

    private static boolean isIn(JavaClass c, String name) {
        return (c.getPackageName() + ".").startsWith(ROOT + name + ".");
    }

    private static DescribedPredicate<JavaClass> ours(java.util.function.Predicate<JavaClass> which) {
        return DescribedPredicate.describe(
                "not below it", c -> c.getPackageName().startsWith(ROOT) && which.test(c));
    }
}
