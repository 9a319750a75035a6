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

    /** The searches that have not ended, and one more until all have begun. */
    private final AtomicInteger running = new AtomicInteger(1);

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
            oneEnded();
            return;
        }
        int end = Math.min(rows.size(), first + AT_A_TIME);
        AtomicInteger left = new AtomicInteger(end - first);
        for (int i = first; i < end; i++) {
            int place = i;
            PartitionLoop loop = partitions.loopOf(rows.get(i).id());
            loop.post(() -> search(loop, place, () -> {
                if (left.decrementAndGet() == 0) {
                    loop.slices().next(() -> searchFrom(end));
                }
            }));
        }
    }

    /** @param makeWay runs at the first finding, so that a search which waits for the store holds up no other */
    private void search(PartitionLoop loop, int place, Runnable makeWay) {
        PartitionHost host = loop.host(rows.get(place).id());
        if (host == null || host.log() == null) {
            makeWay.run();
            return;
        }
        running.incrementAndGet();
        new UnreadSearch(loop, host, rows.get(place).row(), early -> note(place, early, makeWay), last -> {
                    note(place, last, makeWay);
                    oneEnded();
                })
                .begin();
    }

    /** Returns false if the answer was sent already. */
    private boolean note(int place, UnreadQuery.Finding finding, Runnable makeWay) {
        boolean first = findings[place] == null;
        findings[place] = finding;
        if (first) {
            makeWay.run();
        }
        return !answer.isDone();
    }

    private void oneEnded() {
        if (running.decrementAndGet() == 0) {
            finish();
        }
    }
}
