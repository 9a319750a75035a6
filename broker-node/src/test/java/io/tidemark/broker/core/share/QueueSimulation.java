package io.tidemark.broker.core.share;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One history of a share partition, from a seed. Members die, answer late, or acknowledge what they no longer hold;
 * leaders change; writes are lost, late, doubled or unanswered. A calm phase follows.
 */
public final class QueueSimulation {
    private static final int LOCK_MS = 1_000;

    /** The longest pause before a failed write of state or letters is tried again. */
    private static final int WAIT_MS = 2_000;

    private final Random random;
    private final ShareLimits limits;
    private final QueueJudge judge;
    private final SimulatedStore store = new SimulatedStore();
    private final List<Span> batches = new ArrayList<>();

    /** The records that each member believes it holds. */
    private final Map<String, List<Span>> members = new TreeMap<>();

    /** For each waiting member without records, how often others were served before it. */
    private final Map<String, Integer> overtaken = new TreeMap<>();

    private final Map<Long, Runnable> unanswered = new HashMap<>();
    private final List<Runnable> underWay = new ArrayList<>();
    private final List<Runnable> late = new ArrayList<>();
    private SharedPartition core;
    private int epoch;
    private long nowMs;
    private long logStart;
    private long logEnd;
    private long tokens;
    private boolean calm;

    private QueueSimulation(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        limits = new ShareLimits(
                2 + random.nextInt(5), 10 + random.nextInt(50), LOCK_MS, true, random.nextBoolean(), 500);
        judge = new QueueJudge(limits);
        IntStream.rangeClosed(0, random.nextInt(8)).forEach(i -> members.put("m" + i, new ArrayList<>()));
    }

    /** Runs the seeds from 1 on. Returns the first violation with its seed, or null. */
    public static String firstViolation(int seeds) {
        for (int seed = 1; seed <= seeds; seed++) {
            try {
                new QueueSimulation(seed).run();
            } catch (AssertionError | RuntimeException e) {
                return "seed " + seed + ": " + e;
            }
        }
        return null;
    }

    private void run() {
        elect();
        for (int step = 0; step < 400; step++) {
            act("m" + random.nextInt(members.size()));
            deal();
        }
        calm = true;
        long deadlineMs = nowMs + LOCK_MS + 2 * WAIT_MS;
        while (store.start() < logEnd) {
            QueueJudge.require(nowMs <= deadlineMs, "Q7.3: the start does not reach the end");
            do {
                members.keySet().forEach(this::acknowledge);
                members.keySet().forEach(this::fetch);
            } while (deal() || runOne(underWay));
            pass(100);
        }
        judge.checkFinished(logStart, logEnd);
    }

    private void act(String member) {
        int dice = random.nextInt(100);
        if (dice < 25) {
            fetch(member);
        } else if (dice < 55) {
            acknowledge(member);
        } else if (dice < 75) {
            runOne(underWay);
        } else if (dice < 85) {
            append();
        } else if (dice < 93) {
            pass(random.nextInt(LOCK_MS / 3));
        } else {
            fault(member);
        }
    }

    private void fault(String member) {
        int dice = random.nextInt(20);
        if (dice < 9) {
            runOne(late);
        } else if (dice < 14) {
            judge.sessionOver(member);
            step(new ShareEvent.SessionOver(member));
        } else if (dice < 19) {
            step(new ShareEvent.Ended());
            QueueJudge.require(unanswered.isEmpty(), "Q3.7: an acknowledgement is never answered");
            elect();
        } else {
            judge.checkFinished(logStart, store.start());
            logStart += random.nextLong(logEnd - logStart + 1);
            step(new ShareEvent.LogStartMoved(logStart));
        }
    }

    private void elect() {
        judge.leaderChanged();
        overtaken.clear();
        core = new SharedPartition(store.read(++epoch), limits);
        members.keySet().forEach(core.line()::join);
        step(new ShareEvent.StartChosen(logEnd));
        step(new ShareEvent.LogStartMoved(logStart));
    }

    private void append() {
        Span batch = new Span(logEnd, logEnd + random.nextInt(QueueJudge.LARGEST_BATCH));
        logEnd = batch.last() + 1;
        if (random.nextInt(6) > 0) {
            batches.add(batch);
            judge.appended(batch);
        }
    }

    /** The core gets a tick only if it has asked for one. */
    private void pass(int ms) {
        nowMs += ms;
        if (core.nextDeadlineMs() <= nowMs) {
            step(new ShareEvent.Tick());
        }
    }

    private void fetch(String member) {
        core.line().waits(member, null);
        if (core.runs().stream().noneMatch(run -> run.isHeldBy(member))) {
            overtaken.putIfAbsent(member, 0);
        }
    }

    /** Serves the line as a host does. Returns true if anybody was called. */
    private boolean deal() {
        int calls = 0;
        for (String member = core.nextInLine(logEnd, limits);
                member != null;
                member = core.nextInLine(logEnd, limits)) {
            QueueJudge.require(++calls <= logEnd, "Q7.6: a member is called in vain, again and again");
            long first = core.offer(logEnd).first();
            List<Span> read = batches.stream()
                    .filter(batch -> batch.last() >= first)
                    .limit(1 + random.nextInt(6))
                    .toList();
            Span covered = new Span(
                    first,
                    read.isEmpty() ? logEnd - 1 : read.get(read.size() - 1).last());
            step(new ShareEvent.Acquire(
                    member,
                    new Demand(1 + random.nextInt(20), 1 + random.nextInt(20), random.nextBoolean()),
                    covered,
                    read));
        }
        QueueJudge.require(
                overtaken.isEmpty() || core.offer(logEnd) == null || core.count(RecordState.HELD) >= limits.locks(),
                "Q7.6: a member waits beside free records");
        return calls > 0;
    }

    private void acknowledge(String member) {
        List<Span> held = members.get(member);
        while (!held.isEmpty() && (calm || random.nextInt(3) > 0)) {
            Span span = held.remove(random.nextInt(held.size()));
            long last = calm || random.nextBoolean() ? span.last() : span.first() + random.nextLong(span.size());
            Verdict verdict = calm || random.nextInt(3) == 0 ? Verdict.ACCEPT : Verdict.values()[1 + random.nextInt(4)];
            if (verdict == Verdict.RENEW || last < span.last()) {
                held.add(verdict == Verdict.RENEW ? span : new Span(last + 1, span.last()));
            }
            send(member, new Acknowledgement(span.first(), last, verdict));
        }
    }

    private void send(String member, Acknowledgement one) {
        long start = core.start();
        long token = ++tokens;
        List<ShareEffect> effects =
                core.step(new MonoTime(nowMs), limits, new ShareEvent.Acknowledge(token, member, List.of(one)));
        boolean refused = effects.stream()
                .anyMatch(effect -> effect instanceof ShareEffect.Answered answer
                        && answer.token() == token
                        && answer.error() != ErrorCode.NONE);
        unanswered.put(token, refused ? () -> {} : judge.acknowledged(member, one, start, nowMs));
        carryOut(effects);
    }

    private void step(ShareEvent event) {
        carryOut(core.step(new MonoTime(nowMs), limits, event));
    }

    private void carryOut(List<ShareEffect> effects) {
        judge.checkShape(core);
        int sentIn = epoch;
        for (ShareEffect effect : effects) {
            if (effect instanceof ShareEffect.Acquired acquired
                    && !acquired.ranges().isEmpty()) {
                served(acquired.ranges().get(0).hold().member(), acquired.ranges());
            } else if (effect instanceof ShareEffect.Answered answer) {
                Runnable confirm = Objects.requireNonNull(unanswered.remove(answer.token()));
                if (answer.error() == ErrorCode.NONE) {
                    confirm.run();
                }
            } else if (effect instanceof ShareEffect.Write write) {
                request(
                        () -> store.write(sentIn, write.memory()),
                        new ShareEvent.Written(true),
                        new ShareEvent.Written(false));
            } else if (effect instanceof ShareEffect.WriteLetters letters) {
                long[] offsets = letters.runs().stream()
                        .flatMapToLong(run -> LongStream.rangeClosed(run.first(), run.last()))
                        .limit(1 + random.nextInt(10))
                        .toArray();
                request(
                        () -> LongStream.of(offsets).forEach(judge::letterWritten),
                        new ShareEvent.LettersWritten(offsets[offsets.length - 1] + 1),
                        new ShareEvent.LettersFailed());
            }
        }
    }

    private void served(String member, List<Run> ranges) {
        overtaken.remove(member);
        overtaken.replaceAll((other, times) -> times + 1);
        overtaken.values().forEach(times -> QueueJudge.require(times < members.size(), "Q7.6: a member starves"));
        for (Run range : ranges) {
            judge.handedOut(member, range, core.start(), nowMs);
            members.get(member).add(new Span(range.first(), range.last()));
        }
    }

    /** Of eight requests one is lost, one is late, one is done without an answer, and one is done again later. */
    private void request(Runnable work, ShareEvent success, ShareEvent failure) {
        int sentIn = epoch;
        underWay.add(() -> {
            int dice = calm ? 7 : random.nextInt(8);
            if (dice >= 2) {
                work.run();
            }
            if (dice == 1 || dice == 3) {
                late.add(work);
            }
            if (sentIn == epoch) {
                step(dice >= 3 ? success : failure);
            }
        });
    }

    private boolean runOne(List<Runnable> tasks) {
        boolean any = !tasks.isEmpty();
        if (any) {
            tasks.remove(random.nextInt(tasks.size())).run();
        }
        return any;
    }
}
