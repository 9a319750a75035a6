package io.tidemark.tool.mirror;

import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorView;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Keeps producers out of the source's topics during and after a planned switch. Every call can be repeated, also by a
 * later run of the tool. The topics are given as their copies.
 */
public interface SourceFence {
    /**
     * Changes nothing, and returns what {@link #lift} must know. That text, the fence's note, becomes
     * {@link Mirror#fence}, and is not empty.
     */
    String plan(List<MirrorView.Topic> topics) throws IOException;

    /** Returns the note of an earlier run, with whatever this version adds to its fence. Changes nothing. */
    default String replan(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        return mirror.fence();
    }

    /** Returns a sentence for each weakness of the fence that the mirror's note describes. */
    default List<String> warnings(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        return List.of();
    }

    void raise(Mirror mirror, List<MirrorView.Topic> topics) throws IOException;

    /** True if the fence holds at every leader of this layout of the source. */
    boolean shown(Mirror mirror, List<MirrorView.Topic> topics, Map<String, TopicLayout> layout) throws IOException;

    void lift(Mirror mirror, List<MirrorView.Topic> topics) throws IOException;

    /** True if some records can pass (M29). */
    boolean leaks();
}
