package dev.topoxy.app.api;

import dev.topoxy.filters.description.store.DeploymentLog;
import dev.topoxy.filters.description.store.DescriptionVersion;
import dev.topoxy.filters.topology.diff.Consequence;
import dev.topoxy.filters.topology.diff.NameChanges;
import dev.topoxy.filters.topology.diff.NodeChanges;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeChange;
import dev.topoxy.filters.topology.diff.NodeChanges.NodeRef;
import dev.topoxy.filters.topology.diff.Rejection;
import dev.topoxy.filters.topology.diff.ResourceChanges;
import dev.topoxy.filters.topology.diff.SubtopologyDiff;
import dev.topoxy.filters.topology.diff.TopologyDiff;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The API response with the differences between two topology descriptions, and the consequences of deploying the
 * change, such as lost state.
 *
 * @param deployment the deployment that is judged; null if the consequences are those of one that has not happened
 * @param partial true if only topics were compared, because one of the two versions has no description
 */
record Diff(
        GroupHistory.Version from,
        GroupHistory.Version to,
        GroupHistory.@Nullable Deployed deployment,
        boolean same,
        @Nullable Boolean partial,
        List<String> consequences,
        List<Effect> consequenceDetails,
        @Nullable Loss rejection,
        List<Subtopology> subtopologies,
        Resources resources,
        Names globalStores,
        String text) {

    static Diff of(
            String applicationId,
            TopologyDiff diff,
            DescriptionVersion from,
            DescriptionVersion to,
            Optional<DeploymentLog.Entry> deployment,
            boolean partial) {
        ResourceChanges resources = diff.resources();
        return new Diff(
                GroupHistory.Version.of(from),
                GroupHistory.Version.of(to),
                deployment.map(GroupHistory.Deployed::of).orElse(null),
                diff.isEmpty(),
                partial ? true : null,
                diff.consequences().stream().map(Consequence::sentence).toList(),
                diff.consequences().stream().map(Effect::of).toList(),
                Rejection.of(applicationId, diff.consequences()).map(Loss::of).orElse(null),
                diff.subtopologies().stream()
                        .filter(each -> !each.isEmpty())
                        .map(Subtopology::of)
                        .toList(),
                new Resources(
                        Names.of(resources.stores()),
                        Names.of(resources.sourceTopics()),
                        Names.of(resources.sinkTopics()),
                        Names.of(resources.internalTopics())),
                Names.of(diff.globalStores()),
                diff.toString());
    }

    record Effect(
            String severity,
            String title,
            String text,
            List<String> storesLosingState,
            List<String> returningStores,
            List<String> topics) {

        static Effect of(Consequence each) {
            return new Effect(
                    each.severity().level(),
                    each.title(),
                    each.text(),
                    each.storesLosingState(),
                    each.returningStores(),
                    each.topics());
        }
    }

    record Loss(String cause, String fix, List<String> items) {

        static Loss of(Rejection rejection) {
            return new Loss(rejection.cause(), rejection.fix(), rejection.items());
        }
    }

    record Subtopology(
            @Nullable String before,
            @Nullable String after,
            List<String> added,
            List<String> removed,
            List<String> changed,
            List<Renaming> moved) {

        static Subtopology of(SubtopologyDiff subtopology) {
            NodeChanges nodes = subtopology.nodes();
            return new Subtopology(
                    subtopology.before().orElse(null),
                    subtopology.after().orElse(null),
                    nodes.added().stream().map(NodeRef::name).toList(),
                    nodes.removed().stream().map(NodeRef::name).toList(),
                    nodes.changed().stream().map(NodeChange::after).toList(),
                    nodes.moved().stream()
                            .map(move -> new Renaming(move.before(), move.after()))
                            .toList());
        }
    }

    record Resources(Names stores, Names sourceTopics, Names sinkTopics, Names internalTopics) {}

    record Renaming(String before, String after) {}

    record Names(List<String> added, List<String> removed, List<Renaming> renamed) {

        static Names of(NameChanges names) {
            List<Renaming> renamed = names.renamed().stream()
                    .map(name -> new Renaming(name.before(), name.after()))
                    .toList();
            return new Names(names.added(), names.removed(), renamed);
        }
    }
}
