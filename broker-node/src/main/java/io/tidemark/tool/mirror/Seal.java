package io.tidemark.tool.mirror;

import com.google.common.collect.Maps;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Fences a Tidemark by sealing its topics, so that they take no writes (M27). The orders carry the mirror's version, so
 * a late one changes nothing.
 *
 * @param by the id of the cluster that has the mirror
 */
public record Seal(MirrorCluster source, String by) implements SourceFence {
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

    /**
     * Unseals the topics whose copies were deleted after the switch. Returns the names of those that stay sealed,
     * because a local topic outside the mirror has that name and takes writes.
     */
    List<String> liftWithoutCopy(Mirror mirror, MirrorView local) throws IOException {
        Map<String, MirrorView.Topic> present = Maps.uniqueIndex(local.topics(), MirrorView.Topic::name);
        List<MirrorView.Topic> sealed = source.view().topics().stream()
                .filter(topic -> topic.mode() == CopyState.Mode.SEALED && mirror.mayHave(topic.name()))
                .toList();
        order(
                mirror,
                sealed.stream()
                        .filter(topic -> !present.containsKey(topic.name()))
                        .map(MirrorView.Topic::id),
                false);
        return sealed.stream()
                .map(MirrorView.Topic::name)
                .filter(name ->
                        present.containsKey(name) && present.get(name).mirror().isEmpty())
                .toList();
    }

    private void order(Mirror mirror, Stream<String> topicIds, boolean sealed) throws IOException {
        source.give(new MirrorOrder.Seal(by, mirror.version(), topicIds.toList(), sealed));
    }

    /** Sealing begins a new leader epoch (M1), so a leader that answers in one of these epochs is sealed. */
    @Override
    public boolean shown(Mirror mirror, List<MirrorView.Topic> topics, Map<String, TopicLayout> layout)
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
