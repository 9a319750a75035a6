package io.tidemark.broker.health;

import io.tidemark.broker.coordinator.share.QueueView;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.model.PartitionId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Reads the state of this broker's share partitions on their loops, for pages and the console (Q6.3). */
public record QueueWatch(Queues queues) {
    private static final int MOST_WARNINGS = 5;
    private static final long REPORT_PATIENCE_MS = 1_000;

    /** Returns one explanation for each group that fetches the partition. Blocks; must not be called on a loop. */
    List<QueueExplanation> of(PartitionId id, long patienceMs) {
        return OnLoops.ask(
                        List.of(queues.context().partitions().loopOf(id)),
                        loop -> queues.views(loop, id::equals),
                        patienceMs)
                .get(0)
                .stream()
                .sorted(Comparator.comparing(QueueView::group))
                .map(QueueExplanation::new)
                .toList();
    }

    /** Answers {@link QueueReport#QUESTION}. Blocks; must not be called on a loop. */
    public QueueReport report(QueueReport.Wanted wanted) {
        List<List<QueueView>> views = OnLoops.ask(
                queues.context().partitions().loops(),
                loop -> queues.viewsOfGroup(loop, wanted.group()),
                REPORT_PATIENCE_MS);
        return QueueReport.join(views.stream()
                .flatMap(List::stream)
                .filter(view -> wanted.topics().contains(view.log().topic()))
                .map(QueueReport::of)
                .toList());
    }

    /** Returns the warnings about the share partitions of a loop. Called on that loop only. */
    public Stream<String> warnings(PartitionLoop loop) {
        return queues.views(loop, any -> true).stream()
                .flatMap(view ->
                        Stream.ofNullable(new QueueExplanation(view).warning()).map(text -> view.log() + ": " + text))
                .limit(MOST_WARNINGS);
    }
}
