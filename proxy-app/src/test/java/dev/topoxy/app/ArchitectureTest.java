package dev.topoxy.app;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.GeneralCodingRules;
import dev.topoxy.app.config.Heap;
import dev.topoxy.app.metrics.HeapMetrics;
import dev.topoxy.core.limit.HeapShare;
import dev.topoxy.filters.coordinator.CoordinatorAssembly;
import dev.topoxy.filters.coordinator.version.GroupCatalog;
import dev.topoxy.filters.coordinator.version.TopologyVersions;
import dev.topoxy.filters.deploy.RollingDeployments;
import dev.topoxy.filters.description.store.TopologyHistory;
import dev.topoxy.filters.group.StreamsGroups;
import dev.topoxy.monitor.ClusterModel;
import dev.topoxy.monitor.Monitor;
import dev.topoxy.monitor.judge.diagnosis.ProblemTracker;
import dev.topoxy.monitor.model.discovery.DiscoveredGroups;
import dev.topoxy.monitor.model.progress.ClusterOffsets;
import dev.topoxy.monitor.observe.group.GroupRegistry;
import dev.topoxy.monitor.observe.offset.OffsetTracker;
import dev.topoxy.monitor.observe.query.BrokerQueries;
import dev.topoxy.monitor.observe.telemetry.LiveMetrics;
import dev.topoxy.monitor.observe.traffic.TrafficTracker;
import dev.topoxy.monitor.report.timeline.TimelineRecorder;
import dev.topoxy.monitor.round.ApplicationSnapshots;
import dev.topoxy.monitor.round.Diagnostician;
import dev.topoxy.monitor.round.Verdicts;
import dev.topoxy.monitor.share.fleet.Fleet;
import dev.topoxy.monitor.view.Applications;
import dev.topoxy.plugin.TopologyDescriptionStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.annotation.InterfaceAudience;

/** Checks the allowed dependencies between packages. The compiler checks those between modules. */
@AnalyzeClasses(
        packages = "dev.topoxy",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.WithoutTestJars.class})
class ArchitectureTest {
    /** Leaves out the fixtures of other modules. */
    static final class WithoutTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    private static final String MONITOR = "dev.topoxy.monitor..";

    private static final String TIME_OR_THREADS = String.join(
            "|",
            "java.lang.System.(nanoTime|currentTimeMillis)\\(\\)",
            "java.time.\\w+.(now|system\\w*)\\(\\)",
            "java.lang.Thread.(<init>|sleep)\\(.*",
            "java.util.concurrent.(Executors|ForkJoinPool|\\w*ThreadPoolExecutor)\\..*",
            "java.util.concurrent.CompletableFuture.(\\w+Async\\([^,]*\\)|(orTimeout|completeOnTimeout|delayedExecutor)\\(.*)",
            ".*\\.(ModelClock|TaskRunner).SYSTEM");

    /** What to compare with the source of a new kafka-clients, by purpose. Add a class only if no public API will do. */
    private static final List<String> USERS_OF_KAFKA_INTERNALS = Stream.of(
                    // Schemas, error responses and enums of the protocol
                    "FieldLayout FilterCall DescriptionCodec PushErrorMapping PushOutcome PushDispatcher",
                    "PortReport",
                    "InitialRebalanceDelay WaitingResponses ErrorCodeObserver TrainingScript TrainingTopics",
                    // Logins and certificates, which must work as in Kafka's clients and brokers
                    "ClientSecurityValidator JaasFile JaasLogin KerberosFailure SaslSettings SaslProperties ServerTls TlsSection",
                    "JaasSubject SaslFailures ScramClient TrainingSecurity",
                    // Clients that do what the public ones cannot
                    "AuthenticationProbe ExistingTopicsProducer BrokerClient Brokers ClusterQueries OffsetFetchBatches",
                    "BoundedConsumer BatchReader SnappyBlocks",
                    "CoordinatorCache QueryClient QueryNetworkClient TimedSelector",
                    // Client metrics, with the shaded Protobuf
                    "OtlpForwarder ResourceAttributes ReportReceiver",
                    // The producer's partitioner and size check, and a first request that fails without retries
                    "CopyCheck CheckCopyCommand",
                    // Utilities
                    "FleetLayout Leaders LegalTopicNames RateLimitedLog SessionResumption")
            .flatMap(names -> Stream.of(names.split(" ")))
            .toList();

    @ArchTest
    static final ArchRule the_program_serves_the_coordinator_without_the_monitor = noClasses()
            .that()
            .haveNameMatching(".*\\.(CoordinatorServices|StoreStatus|(Topology|Deployment|GroupCatalog)Metrics)")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(MONITOR);

    @ArchTest
    static final ArchRule only_the_directory_decides_which_topics_an_application_uses = noClasses()
            .that()
            .resideOutsideOfPackage("..monitor.model.topic")
            .should()
            .dependOnClassesThat()
            .haveSimpleName("TopicCollector");

    @ArchTest
    static final ArchRule packages_of_the_core_have_no_cyclic_dependencies =
            slices().matching("dev.topoxy.core.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule packages_of_the_monitor_have_no_cyclic_dependencies = slices().matching("dev.topoxy.(**)")
            .that(DescribedPredicate.describe(
                    "belong to the monitor", slice -> slice.getNamePart(1).startsWith("monitor")))
            .should()
            .beFreeOfCycles();

    @ArchTest
    static void each_feature_only_depends_on_those_below_it(JavaClasses classes) {
        List<String> topDown = Stream.of(
                        "monitor",
                        "monitor.report.alert",
                        "monitor.report.command",
                        "monitor.report.lineage",
                        "monitor.view",
                        "monitor.round",
                        "monitor.report.timeline",
                        "monitor.judge.impact",
                        "monitor.judge.protocol",
                        "monitor.judge.risk",
                        "monitor.judge.diagnosis",
                        "monitor.model.topic",
                        "monitor.model.progress",
                        "monitor.model.application",
                        "monitor.model.offset",
                        "monitor.model.member",
                        "monitor.model.discovery",
                        "monitor.model.restore",
                        "monitor.model.expectation",
                        "monitor.share.checkpoint",
                        "monitor.share.fleet",
                        "monitor.share.transport",
                        "monitor.observe.backlog",
                        "monitor.observe.telemetry",
                        "monitor.observe.activity",
                        "monitor.observe.offset",
                        "monitor.observe.query",
                        "monitor.observe.broker",
                        "monitor.observe.traffic",
                        "monitor.observe.group..",
                        "monitor.limit",
                        "filters.coordinator..",
                        "filters.deploy",
                        "filters.description..",
                        "filters.group..",
                        "filters.topology..",
                        "filters.client",
                        "filters.support")
                .map(name -> "dev.topoxy." + name)
                .toList();
        for (int i = 1; i < topDown.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(topDown.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(topDown.subList(0, i).toArray(String[]::new))
                    .check(classes);
        }
    }

    /** Otherwise a replay in virtual time would depend on the speed of the machine. */
    @ArchTest
    static final ArchRule the_model_takes_all_time_and_threads_from_its_runner = noClasses()
            .that()
            .resideInAnyPackage(MONITOR, "dev.topoxy.filters.coordinator.version", "dev.topoxy.filters.group..")
            .and()
            .resideOutsideOfPackage("..monitor.share.transport")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it is the time of the system, or starts a thread",
                    (JavaAccess<?> access) -> access.getTarget().getFullName().matches(TIME_OR_THREADS)));

    /** What endpoints can reach is restricted to the applications of the caller. */
    @ArchTest
    static final ArchRule endpoints_cannot_reach_the_sources_of_all_applications = noClasses()
            .that()
            .resideInAnyPackage("dev.topoxy.app.api..", "dev.topoxy.app.http..", "dev.topoxy.app.drawing..")
            .should()
            .dependOnClassesThat(DescribedPredicate.describe(
                    "know all applications",
                    type -> Stream.of(
                                    ClusterModel.class,
                                    CoordinatorAssembly.class,
                                    Monitor.class,
                                    Diagnostician.class,
                                    ApplicationSnapshots.class,
                                    Verdicts.class,
                                    BrokerQueries.class,
                                    StreamsGroups.class,
                                    Fleet.class,
                                    GroupRegistry.class,
                                    TrafficTracker.class,
                                    ClusterOffsets.class,
                                    OffsetTracker.class,
                                    ProblemTracker.class,
                                    TimelineRecorder.class,
                                    TopologyVersions.class,
                                    TopologyHistory.class,
                                    RollingDeployments.class,
                                    DiscoveredGroups.class)
                            .anyMatch(type::isAssignableTo)));

    /** {@code Admin} hands the views to {@code ClusterLookup}, which restricts them for each request. */
    @ArchTest
    static final ArchRule endpoints_keep_no_view_beyond_a_request = noFields()
            .that()
            .areDeclaredInClassesThat()
            .resideInAPackage("dev.topoxy.app.api..")
            .and()
            .areDeclaredInClassesThat()
            .haveSimpleNameEndingWith("Api")
            .should(ArchCondition.from(DescribedPredicate.describe(
                    "hold a view",
                    (JavaField field) -> field.getAllInvolvedRawTypes().stream()
                            .anyMatch(type -> Stream.of(Applications.class, GroupCatalog.class, LiveMetrics.class)
                                    .anyMatch(type::isAssignableTo)))));

    @ArchTest
    static final ArchRule the_http_server_knows_nothing_about_kafka = noClasses()
            .that()
            .resideInAPackage("dev.topoxy.app.http..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.kafka..", "dev.topoxy.filters..", MONITOR);

    /**
     * Any release of kafka-clients may change what it does not mark as public. The exceptions are the generated messages
     * and the classes that read and write them, which are used everywhere. Constants are compiled in, and not seen here.
     */
    @ArchTest
    static void only_the_listed_classes_use_internal_classes_of_kafka(JavaClasses classes) {
        Set<String> users = classes.stream()
                .filter(type -> type.getDirectDependenciesFromSelf().stream()
                        .anyMatch(dependency ->
                                isInternalToKafka(dependency.getTargetClass().getBaseComponentType())))
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(users).containsExactlyInAnyOrderElementsOf(USERS_OF_KAFKA_INTERNALS);
    }

    private static boolean isInternalToKafka(JavaClass type) {
        return type.getName().startsWith("org.apache.kafka.")
                && !type.getPackageName().matches("org.apache.kafka.common.(message|protocol)")
                && !type.reflect().getNestHost().isAnnotationPresent(InterfaceAudience.Public.class);
    }

    @ArchTest
    static final ArchRule only_the_program_divides_the_heap = noClasses()
            .that()
            .doNotBelongToAnyOf(Heap.class, HeapShare.class, HeapMetrics.class, TopologyDescriptionStore.class)
            .should()
            .callConstructor(HeapShare.class, String.class, long.class, String.class);

    @ArchTest
    static final ArchRule packages_of_the_app_have_no_cyclic_dependencies =
            slices().matching("dev.topoxy.app.(*)..").should().beFreeOfCycles();

    /** The page lists every package, and each package and class that it names exists. */
    @ArchTest
    static void the_documentation_describes_the_packages_and_classes_that_exist(JavaClasses classes)
            throws IOException {
        String page = Files.readString(Path.of("..", "docs", "architecture.md"));
        for (String module : List.of("dev.topoxy.core", "dev.topoxy.filters", "dev.topoxy.monitor", "dev.topoxy.app")) {
            Set<String> documented = new TreeSet<>();
            page.lines()
                    .dropWhile(line -> !line.startsWith("| package of `" + module + "`"))
                    .skip(2)
                    .takeWhile(line -> line.startsWith("|"))
                    .forEach(line -> addNames(documented, line.split("\\|", -1)[1]));
            Set<String> packages = classes.stream()
                    .map(JavaClass::getPackageName)
                    .filter(name -> name.startsWith(module + "."))
                    .map(name -> name.substring(module.length() + 1).split("\\.", -1)[0])
                    .collect(Collectors.toCollection(TreeSet::new));
            assertThat(documented).isNotEmpty();
            assertThat(documented).containsExactlyElementsOf(packages);
        }

        Set<String> named = new TreeSet<>();
        addNames(named, page);
        named.removeIf(name -> !name.matches("[A-Z][a-z]+([A-Z][a-z]+)+(?<!Test)"));
        assertThat(classes.stream().map(JavaClass::getSimpleName)).containsAll(named);
    }

    private static void addNames(Set<String> names, String text) {
        Matcher name = Pattern.compile("`([A-Za-z]+)`").matcher(text);
        while (name.find()) {
            names.add(name.group(1));
        }
    }

    @ArchTest
    static final ArchRule the_wire_package_does_not_depend_on_higher_layers = noClasses()
            .that()
            .resideInAPackage("dev.topoxy.core.wire..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "dev.topoxy.core.address..",
                    "dev.topoxy.core.filter..",
                    "dev.topoxy.core.tap..",
                    "dev.topoxy.core.session..",
                    "dev.topoxy.core.server..");

    @ArchTest
    static final ArchRule addresses_and_filters_do_not_depend_on_sessions = noClasses()
            .that()
            .resideInAnyPackage("dev.topoxy.core.address..", "dev.topoxy.core.filter..", "dev.topoxy.core.tap..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("dev.topoxy.core.session..", "dev.topoxy.core.server..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule sessions_do_not_depend_on_the_server = noClasses()
            .that()
            .resideInAPackage("dev.topoxy.core.session..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("dev.topoxy.core.server..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule only_the_main_class_writes_to_standard_streams = noClasses()
            .that()
            .doNotHaveFullyQualifiedName(Topoxy.class.getName())
            .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS);

    @ArchTest
    static final ArchRule the_schema_is_only_used_by_the_configuration = classes()
            .that()
            .resideInAPackage("dev.topoxy.app.config..")
            .and()
            .haveSimpleNameEndingWith("Section")
            .should()
            .onlyHaveDependentClassesThat()
            .resideInAPackage("dev.topoxy.app.config..");

    @ArchTest
    static final ArchRule packages_of_the_configuration_have_no_cyclic_dependencies = slices().matching(
                    "dev.topoxy.app.(**)")
            .that(DescribedPredicate.describe(
                    "hold the configuration", slice -> slice.getNamePart(1).startsWith("config")))
            .should()
            .beFreeOfCycles();
}
