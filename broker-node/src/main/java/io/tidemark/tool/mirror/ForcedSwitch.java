package io.tidemark.tool.mirror;

import com.google.common.collect.Maps;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.Kind;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Makes a mirror's topics writable without its source, and reports what they may lack (M30).
 *
 * @param before the last status of the copy; it knows nothing of the source if an earlier run has switched
 * @param after the partitions that take writes, each with its fork: the offset at which its own records begin
 * @param refusedMs the time until they did
 */
public record ForcedSwitch(MirrorStatus before, List<MirrorProgress> after, long refusedMs) {
    /** Can be repeated, to record the forks of partitions that had no leader. */
    public static ForcedSwitch run(MirrorHandle local, Consumer<String> notes) throws IOException {
        Patience patience = local.patience;
        long beganMs = patience.environment().nowMs();
        MirrorStatus before = patience.get(local::status);
        if (local.mirror().phase() != Phase.FORCED) {
            local.enter(Phase.FORCED, local.step(Kind.FORCE));
        }
        notes.accept("the topics are writable; waiting for their leaders");
        before.groupWarnings().forEach(line -> notes.accept("warning: " + line));
        Map<TopicPartition, MirrorProgress> after;
        try {
            after = patience.get(local::progress);
        } catch (MirrorException e) {
            notes.accept("warning: " + e.getMessage() + "; repeat the command when every partition has a leader");
            after = patience.get(local::reported);
        }
        long refusedMs = patience.environment().nowMs() - beganMs;
        List<MirrorOrder.Fork> forks = Switch.forks(
                local.topics().stream().filter(topic -> topic.forks().isEmpty()).toList(),
                Maps.transformValues(after, row -> Math.max(0, row.fork())));
        local.enter(Phase.FORCED, new MirrorOrder.Complete(local.name, local.version(), forks));
        return new ForcedSwitch(before, List.copyOf(after.values()), refusedMs);
    }
}
