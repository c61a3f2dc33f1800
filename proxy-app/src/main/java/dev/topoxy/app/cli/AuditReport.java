package dev.topoxy.app.cli;

import dev.topoxy.app.api.NotCheckedEntry;
import dev.topoxy.app.api.RiskEntry;
import dev.topoxy.app.json.JsonRecords;
import dev.topoxy.filters.support.HumanReadable;
import dev.topoxy.monitor.judge.risk.Risk;
import dev.topoxy.monitor.judge.risk.RiskReport;
import dev.topoxy.monitor.judge.risk.UncheckedRisks;
import dev.topoxy.monitor.model.application.Application;
import dev.topoxy.monitor.model.offset.GroupOffsets;
import dev.topoxy.monitor.model.offset.PartitionOffsets;
import dev.topoxy.monitor.report.command.ClusterAudit;
import dev.topoxy.monitor.report.command.ClusterAudit.Audited;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code topoxy audit}. With {@code --format json}, this record is printed as it is.
 *
 * @param losesData whether any application has a risk of losing data
 * @param complete false if Topoxy lacked a permission, the brokers did not answer a query, or a risk of losing data
 *     could not be ruled out
 * @param gaps why applications or their topics may be missing from the report, each reason with its fix
 * @param ignored the kinds of risks that the user has accepted with {@code --ignore}
 * @param windowed the changelog topics that the user has declared with {@code --windowed} to belong to window or
 *     session stores
 * @param applications the applications, those with the worst risk first
 */
record AuditReport(
        Instant time,
        boolean losesData,
        boolean complete,
        List<String> gaps,
        List<String> ignored,
        List<String> windowed,
        List<Entry> applications) {

    private static final String UNANSWERED = "The brokers have not returned the offsets of all partitions.";

    private static final List<String> CHANGELOG_KINDS =
            List.of(JsonRecords.word(Risk.Kind.CHANGELOG_NOT_COMPACTED), JsonRecords.word(Risk.Kind.CHANGELOG_EXPIRES));

    /** Applications with the worst risk come first, and then those with the most lag. */
    private static final Comparator<Audited> WORST_FIRST = Comparator.comparingInt(AuditReport::rank)
            .thenComparing(each -> leastLag(each.application().offsets()), Comparator.reverseOrder())
            .thenComparing(each -> each.application().name());

    /**
     * One application.
     *
     * @param instances the number of instances; 0 if the application has stopped
     * @param lag the number of unprocessed records; null if the lag of any partition is unknown
     * @param whyLagUnknown why {@code lag} is null
     * @param complete false if Topoxy lacked a permission, the brokers did not answer a query, or a risk of losing data
     *     could not be ruled out
     * @param inDoubt the kinds of risks that the audit could not rule out, and that make {@code complete} false
     */
    record Entry(
            String application,
            @Nullable String protocol,
            int instances,
            int partitions,
            @Nullable Long lag,
            long lagAtLeast,
            @Nullable String whyLagUnknown,
            boolean complete,
            List<String> inDoubt,
            List<RiskEntry> risks,
            List<NotCheckedEntry> notChecked) {

        private static Entry of(Audited audited, UnaryOperator<String> connecting) {
            Application application = audited.application();
            GroupOffsets offsets = application.offsets();
            RiskReport report = audited.risks();
            boolean isAnswered =
                    offsets.partitions().stream().allMatch(each -> each.log().isPresent());
            List<String> unchecked = report.notChecked().stream()
                    .filter(UncheckedRisks::leavesDoubt)
                    .flatMap(each -> each.kinds().stream())
                    .distinct()
                    .sorted()
                    .map(JsonRecords::word)
                    .toList();
            return new Entry(
                    application.name(),
                    application.membership().protocol().map(JsonRecords::word).orElse(null),
                    application.instances().count(),
                    offsets.partitions().size(),
                    offsets.lag().isPresent() ? offsets.lag().getAsLong() : null,
                    leastLag(offsets),
                    offsets.lag().isPresent() ? null : whyLagUnknown(offsets, isAnswered),
                    isAnswered && unchecked.isEmpty() && !offsets.incomplete(),
                    unchecked,
                    report.risks().stream()
                            .map(risk -> RiskEntry.of(risk).mapCommand(connecting))
                            .toList(),
                    report.notChecked().stream().map(NotCheckedEntry::of).toList());
        }

        private static String whyLagUnknown(GroupOffsets offsets, boolean isAnswered) {
            return isAnswered || offsets.incomplete()
                    ? offsets.whyUnknown()
                            .orElse("The brokers do not show which topics it reads, or these do not exist.")
                    : UNANSWERED + offsets.whyUnknown().map(" "::concat).orElse("");
        }

        boolean mayLoseData() {
            return risks.stream().anyMatch(RiskEntry::losesData);
        }
    }

    /**
     * Returns the report.
     *
     * @param connecting adds the audit's bootstrap servers and client properties file to a suggested shell command
     */
    static AuditReport of(
            ClusterAudit audit,
            Set<Risk.Kind> ignored,
            Set<String> windowed,
            Instant time,
            UnaryOperator<String> connecting) {
        List<Entry> entries = audit.applications().stream()
                .map(each -> new Audited(
                        each.application(), confirming(windowed, each.risks().without(ignored::contains))))
                .sorted(WORST_FIRST)
                .map(each -> Entry.of(each, connecting))
                .toList();
        return new AuditReport(
                time,
                entries.stream().anyMatch(Entry::mayLoseData),
                audit.gaps().isEmpty() && entries.stream().allMatch(Entry::complete),
                audit.gaps(),
                ignored.stream().sorted().map(JsonRecords::word).toList(),
                windowed.stream().sorted().toList(),
                entries);
    }

    /**
     * Applies {@code --windowed}. The audit cannot always tell whether a changelog belongs to a window store, whose
     * records are meant to expire. This method removes the declared changelogs from the list of unchecked risks. Risks
     * that the audit did find in them stay in the report.
     */
    private static RiskReport confirming(Set<String> windowed, RiskReport report) {
        List<UncheckedRisks> open = new ArrayList<>();
        for (UncheckedRisks each : report.notChecked()) {
            List<String> topics = each.topics().stream()
                    .filter(topic -> !windowed.contains(topic))
                    .toList();
            if (!isAboutKindOfStore(NotCheckedEntry.of(each))) {
                open.add(each);
            } else if (!topics.isEmpty()) {
                open.add(new UncheckedRisks(each.cause(), each.kinds(), topics, each.reason(), each.right()));
            }
        }
        return new RiskReport(report.risks(), open, report.hasWindows());
    }

    private static boolean isAboutKindOfStore(NotCheckedEntry doubt) {
        return doubt.cause().equals(JsonRecords.word(UncheckedRisks.Cause.UNCERTAIN))
                && !doubt.topics().isEmpty()
                && CHANGELOG_KINDS.containsAll(doubt.kinds());
    }

    /**
     * Returns a value for {@code --windowed} that also lists all changelogs whose kind of state store is unknown.
     * Returns empty if there are no such changelogs.
     */
    Optional<String> toConfirm() {
        List<String> inDoubt = applications.stream()
                .flatMap(each -> each.notChecked.stream())
                .filter(AuditReport::isAboutKindOfStore)
                .flatMap(each -> each.topics().stream())
                .toList();
        return extended(windowed, inDoubt);
    }

    private static Optional<String> extended(List<String> given, List<String> more) {
        return more.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Stream.concat(given.stream(), more.stream()).distinct().collect(Collectors.joining(",")));
    }

    @SuppressWarnings("EnumOrdinal") // The kinds are declared worst first.
    private static int rank(Audited audited) {
        return audited.risks().risks().stream()
                .mapToInt(risk -> risk.kind().ordinal())
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private static long leastLag(GroupOffsets offsets) {
        return offsets.partitions().stream()
                .mapToLong(PartitionOffsets::leastLag)
                .sum();
    }

    /**
     * Returns a value for {@code --ignore} that also lists the kinds of risks that the audit could not rule out, except
     * for the cases that {@code --windowed} resolves. Returns empty if there are no such kinds.
     */
    Optional<String> toIgnore() {
        List<String> inDoubt = applications.stream()
                .flatMap(each -> each.notChecked.stream()
                        .filter(doubt -> !isAboutKindOfStore(doubt))
                        .flatMap(doubt -> doubt.kinds().stream())
                        .filter(each.inDoubt::contains))
                .toList();
        return extended(ignored, inDoubt);
    }

    /**
     * Returns the overall result as one clause, such as "2 of 5 applications may lose data". If the audit is
     * incomplete, the clause also says how many applications were fully checked.
     */
    String verdict() {
        long atRisk = applications.stream().filter(Entry::mayLoseData).count();
        String all = HumanReadable.plural(applications.size(), "application");
        String checked =
                "fully checked " + applications.stream().filter(Entry::complete).count() + " of " + all
                        + (gaps.isEmpty() ? "" : ", and may have missed applications or topics");
        if (losesData) {
            return atRisk + " of " + all + " may lose data" + (complete ? "" : "; " + checked);
        }
        if (!complete) {
            return "could not tell whether data is at risk; " + checked;
        }
        return applications.isEmpty()
                ? "the cluster has no Streams applications"
                : "found no risk of losing data in " + all + ", as far as the brokers show"
                        + (ignored.isEmpty() ? "" : ", ignoring " + String.join(", ", ignored));
    }
}
