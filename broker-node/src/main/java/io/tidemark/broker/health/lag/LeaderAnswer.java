package io.tidemark.broker.health.lag;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The leader's side of a lag measurement: answers one {@link UnreadQuery} with an {@link UnreadSearch} for each row.
 * Only a few searches run at a time, so that consumers never wait behind all of them.
 */
public final class LeaderAnswer {
    private static final int AT_A_TIME = 64;

    /**
     * The answer is sent after this time even if it is incomplete, so a slow disk leaves only the last rows unknown.
     */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private record Asked(PartitionId id, UnreadQuery.Row row) {}

    private final Partitions partitions;
    private final List<Asked> rows = new ArrayList<>();
    private final UnreadQuery.Finding[] findings;
    private final CompletableFuture<UnreadQuery.Answer> answer = new CompletableFuture<>();

    private LeaderAnswer(Partitions partitions, UnreadQuery query) {
        this.partitions = partitions;
        for (UnreadQuery.Topic topic : query.topics()) {
            TopicId id = TopicId.parse(topic.id());
            topic.rows().forEach(row -> rows.add(new Asked(new PartitionId(id, row.partition()), row)));
        }
        this.findings = new UnreadQuery.Finding[rows.size()];
    }

    public static CompletableFuture<UnreadQuery.Answer> to(UnreadQuery query, Partitions partitions) {
        LeaderAnswer work = new LeaderAnswer(partitions, query);
        // A partition that waits for its disk must not hold up the answer.
        CompletableFuture.delayedExecutor(PATIENCE_NANOS, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(work::finish);
        work.searchFrom(0);
        return work.answer;
    }

    private void finish() {
        answer.complete(new UnreadQuery.Answer(Arrays.asList(findings.clone())));
    }

    private void searchFrom(int first) {
        if (first == rows.size() || answer.isDone()) {
            finish();
            return;
        }
        int end = Math.min(rows.size(), first + AT_A_TIME);
        AtomicInteger left = new AtomicInteger(end - first);
        for (int i = first; i < end; i++) {
            int place = i;
            PartitionLoop loop = partitions.loopOf(rows.get(i).id());
            loop.post(() -> search(loop, rows.get(place), finding -> {
                findings[place] = finding;
                if (left.decrementAndGet() == 0) {
                    loop.slices().next(() -> searchFrom(end));
                }
            }));
        }
    }

    private static void search(PartitionLoop loop, Asked asked, Consumer<UnreadQuery.Finding> then) {
        PartitionHost host = loop.host(asked.id());
        if (host == null || host.log() == null) {
            then.accept(null);
        } else {
            new UnreadSearch(loop, host, asked.row(), then).begin();
        }
    }
}
