package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.NodeFacts;
import io.tidemark.node.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** {@code /node}: {@link NodeFacts} of a broker, including the size of its logs and the progress of reassignments. */
public final class NodePage implements Page {

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;

    public NodePage(Supplier<ClusterImage> image, Partitions partitions) {

        this.image = image;
        this.partitions = partitions;
    }

    private record LoopFacts(long bytes, List<NodeFacts.Copy> copies) {}

    @Override
    public Answer answer(Map<String, String> query) {
        ClusterImage known = image.get();
        List<LoopFacts> loops =
                OnLoops.askThoseThatTurn(partitions.loops(), loop -> ofLoop(loop, known), WarningsPage.PATIENCE_MS);
        // Without the figures of one loop the sum would be wrong.
        boolean complete = loops.stream().allMatch(Objects::nonNull);
        long bytes = complete ? loops.stream().mapToLong(LoopFacts::bytes).sum() : NodeFacts.UNKNOWN;
        List<NodeFacts.Copy> copies = loops.stream()
                .filter(Objects::nonNull)
                .flatMap(loop -> loop.copies.stream())
                .toList();
        LogDirectories directories = partitions.directories();
        NodeFacts facts = directories.only() != null
                ? NodeFacts.of(directories.only().path(), bytes, copies)
                : NodeFacts.of(directories.space(), bytes, copies);
        return Answer.text(200, facts.text());
    }

    private static LoopFacts ofLoop(PartitionLoop loop, ClusterImage known) {
        long bytes = 0;
        List<NodeFacts.Copy> copies = new ArrayList<>();
        for (PartitionHost host : loop.hosts()) {
            if (host.log() == null) {
                continue;
            }
            bytes += host.log().sizeInBytes();
            if (known.reassigning().contains(host.id()) && host.replica().leads()) {
                List<Integer> adding = known.partition(host.id()).adding();
                copies.addAll(copies(host.name(), host.replica().explain(loop.now()), adding));
            }
        }
        return new LoopFacts(bytes, copies);
    }

    static List<NodeFacts.Copy> copies(LogName name, Explanation why, List<Integer> adding) {
        return why.leadership().followers().stream()
                .filter(follower -> adding.contains(follower.broker()))
                .map(follower -> new NodeFacts.Copy(
                        name.toString(),
                        follower.broker(),
                        Math.max(0, follower.end() - why.logStart()),
                        why.logEnd() - why.logStart()))
                .toList();
    }
}
