package io.tidemark.broker.core.share;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A share partition over a log of equal batches. The log is endless and writes succeed, unless a test says otherwise. */
final class HandDrivenQueue {
    static final int LOCK_MS = 30_000;

    final SimulatedStore store = new SimulatedStore();
    final List<ErrorCode> answers = new ArrayList<>();
    final WaitingLine line = new WaitingLine();
    final SharedPartition core;
    ShareLimits limits;
    long nowMs;
    long logEnd = Long.MAX_VALUE;
    boolean writesSucceed = true;
    private final int batchSize;

    HandDrivenQueue(int batchSize, int deliveries) {
        this.batchSize = batchSize;
        this.limits = new ShareLimits(deliveries, 2_000, LOCK_MS, true, false, 5_000);
        this.core = new SharedPartition(store.read(0), limits, line);
        step(new ShareEvent.StartChosen(0));
    }

    List<ShareEffect> step(ShareEvent event) {
        List<ShareEffect> effects = core.step(new MonoTime(nowMs), limits, event);
        for (ShareEffect effect : effects) {
            if (effect instanceof ShareEffect.Answered answer) {
                answers.add(answer.error());
            } else if (effect instanceof ShareEffect.Write write) {
                store.write(writesSucceed ? 0 : -1, write.memory());
                step(new ShareEvent.Written(writesSucceed));
            }
        }
        return effects;
    }

    /** Reads a hundred batches. */
    List<Run> acquire(String member, Demand demand) {
        line.join(member);
        Span offer = core.offer(logEnd);
        if (offer == null) {
            return List.of();
        }
        List<Span> batches = LongStream.range(0, 100)
                .map(i -> (offer.first() / batchSize + i) * batchSize)
                .mapToObj(first -> new Span(first, first + batchSize - 1))
                .toList();
        ShareEvent event = new ShareEvent.Acquire(
                member,
                demand,
                new Span(offer.first(), Math.min(logEnd - 1, batches.get(99).last())),
                batches);
        return ((ShareEffect.Acquired) step(event).get(0)).ranges();
    }

    /** Returns the ranges as FIRST-LAST/DELIVERIES. */
    String take(String member, Demand demand) {
        return acquire(member, demand).stream()
                .map(run -> run.first() + "-" + run.last() + "/" + run.deliveries())
                .collect(Collectors.joining(" "));
    }

    /** Returns null if the acknowledgement is not answered yet. */
    ErrorCode acknowledge(String member, List<Acknowledgement> verdicts) {
        answers.clear();
        step(new ShareEvent.Acknowledge(1, member, verdicts));
        return answers.isEmpty() ? null : answers.get(0);
    }

    ErrorCode acknowledge(String member, long first, long last, Verdict verdict) {
        return acknowledge(member, List.of(new Acknowledgement(first, last, verdict)));
    }
}
