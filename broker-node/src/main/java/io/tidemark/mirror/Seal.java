package io.tidemark.mirror;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fences a Tidemark by sealing its topics (M27). The orders carry the mirror's version, so a late one changes nothing.
 *
 * @param by the id of the cluster that has the mirror
 */
public record Seal(Site source, String by) implements Fence {
    @Override
    public String plan(List<MirrorView.Topic> topics) {
        return Mirror.SEALED;
    }

    @Override
    public void raise(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        order(mirror, topics.stream().map(MirrorView.Topic::sourceId), true);
    }

    @Override
    public void lift(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        order(mirror, topics.stream().map(MirrorView.Topic::sourceId), false);
    }

    /** Unseals the topics whose copies were deleted after the switch. */
    void liftWithoutCopy(Mirror mirror, MirrorView local) throws IOException {
        Set<String> present = Set.copyOf(Lists.transform(local.topics(), MirrorView.Topic::name));
        order(
                mirror,
                source.view().topics().stream()
                        .filter(topic -> topic.mode() == CopyState.Mode.SEALED
                                && mirror.matches(topic.name())
                                && !present.contains(topic.name()))
                        .map(MirrorView.Topic::id),
                false);
    }

    private void order(Mirror mirror, Stream<String> topicIds, boolean sealed) throws IOException {
        source.give(new MirrorOrder.Seal(by, mirror.version(), topicIds.toList(), sealed));
    }

    /** A leader has one mode for life (M1), so a leader that answers in one of these epochs is sealed. */
    @Override
    public boolean shown(Mirror mirror, List<MirrorView.Topic> topics, Map<String, Site.Layout> layout)
            throws IOException {
        Map<String, MirrorView.Topic> originals = Maps.uniqueIndex(source.view().topics(), MirrorView.Topic::id);
        return topics.stream()
                .map(topic -> originals.get(topic.sourceId()))
                .allMatch(original -> original != null
                        && original.mode() == CopyState.Mode.SEALED
                        && original.sealedBy().equals(by)
                        && original.sealVersion() >= mirror.version()
                        && layout.containsKey(original.name())
                        && layout.get(original.name()).leaderEpochs().equals(original.leaderEpochs()));
    }

    @Override
    public boolean leaks() {
        return false;
    }
}
