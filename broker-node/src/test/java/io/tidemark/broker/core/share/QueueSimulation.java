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
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One history of a share partition, from a seed. Members die, answer late, or acknowledge what they no longer hold;
 * sessions, leaders and state epochs change; loads and reads fail; writes are lost, late, doubled or unanswered. A calm
 * phase follows. In a group without a delivery limit, some records go on failing until all others are finished.
 * This class plays the host of a {@link ShareLeader}; {@link QueueJudge} and {@link LineJudge} check it.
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

    /** The loads, calls and reads under way. They end with their leader. */
    private final List<Runnable> turns = new ArrayList<>();

    private final Map<Long, Runnable> unanswered = new HashMap<>();
    private final List<Runnable> underWay = new ArrayList<>();
    private final List<Runnable> late = new ArrayList<>();
    private ShareLeader core;
    private LineJudge lineJudge;
    private int stateEpoch;
    private int epoch;
    private long nowMs;
    private long logStart;
    private long logEnd;
    private long tokens;
    private boolean calm;

    /** True while the members release each seventh record in the calm phase. */
    private boolean someFail;

    private QueueSimulation(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        int locks = 10 + random.nextInt(50);
        limits = random.nextInt(3) == 0
                ? new ShareLimits(ShareLimits.NO_LIMIT, locks, LOCK_MS, true, false, 500)
                : new ShareLimits(2 + random.nextInt(5), locks, LOCK_MS, true, random.nextBoolean(), 500);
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
            takeTurns();
        }
        calm = true;
        someFail = limits.deliveries() == ShareLimits.NO_LIMIT;
        workUntil(() -> !someFail || onlyFailingRecordsAreLeft(), "Q4.20: failing records hold up others");
        someFail = false;
        workUntil(() -> store.start() >= logEnd, "Q7.3: the start does not reach the end");
        judge.checkFinished(logStart, logEnd);
    }

    private boolean fails(long offset) {
        return someFail && offset % 7 == 0;
    }

    private boolean onlyFailingRecordsAreLeft() {
        return core.isLoaded()
                && core.records().end() >= logEnd
                && core.records().runs().stream()
                        .allMatch(run -> run.state().done() || run.size() == 1 && fails(run.first()));
    }

    private void workUntil(BooleanSupplier done, String rule) {
        long deadlineMs = nowMs + LOCK_MS + 2 * WAIT_MS + judge.pauseMs(judge.mostDeliveries()) * 3 / 2;
        while (!done.getAsBoolean()) {
            QueueJudge.require(nowMs <= deadlineMs, rule);
            do {
                members.keySet().forEach(this::acknowledge);
                members.keySet().forEach(this::fetch);
            } while (takeTurns() || runOne(underWay));
            pass(100);
        }
    }

    private void act(String member) {
        int dice = random.nextInt(100);
        if (dice < 3) {
            changeSession(member);
        } else if (dice < 25) {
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
        } else if (dice < 15) {
            stateEpoch++; // The leader is not notified.
        } else if (dice < 19) {
            step(new ShareEvent.Ended());
            step(new ShareEvent.LettersSought());
        } else {
            judge.checkFinished(logStart, store.start());
            logStart += random.nextLong(logEnd - logStart + 1);
            step(new ShareEvent.LogStartMoved(logStart));
        }
    }

    private void changeSession(String member) {
        switch (random.nextInt(3)) {
            case 0 -> step(new ShareEvent.Joined(member));
            case 1 -> step(new ShareEvent.Left(member));
            default -> step(new ShareEvent.Pass(member));
        }
    }

    private void elect() {
        QueueJudge.require(unanswered.isEmpty(), "Q3.7: an acknowledgement is never answered");
        judge.leaderChanged();
        turns.clear();
        epoch++;
        core = new ShareLeader();
        lineJudge = new LineJudge(core, limits);
    }

    /** Reads the stored state now, and answers later. */
    private void load() {
        ShareEvent outcome = calm || random.nextInt(12) > 0
                ? new ShareEvent.Loaded(stateEpoch, store.read(epoch), logEnd, logEnd)
                : ShareEvent.LoadFailed.values()[random.nextInt(3)];
        turns.add(() -> {
            step(outcome);
            step(new ShareEvent.LogStartMoved(logStart));
        });
    }

    private void append() {
        Span batch = new Span(logEnd, logEnd + random.nextInt(QueueJudge.LARGEST_BATCH));
        logEnd = batch.last() + 1;
        if (random.nextInt(6) > 0) {
            batches.add(batch);
            judge.appended(batch);
        }
        step(new ShareEvent.Tick());
    }

    /** The core gets a tick only if it has asked for one. */
    private void pass(int ms) {
        nowMs += ms;
        if (core.nextDeadlineMs() <= nowMs) {
            step(new ShareEvent.Tick());
        }
    }

    private void fetch(String member) {
        if (!lineJudge.hasJoined(member)) {
            step(new ShareEvent.Joined(member));
        }
        for (ShareEffect effect : step(new ShareEvent.Fetch(member, logEnd))) {
            if (effect instanceof ShareEffect.Read read) {
                turns.add(() -> read(member, read.offer().first()));
            }
        }
    }

    private void answerCall(String member) {
        if (!lineJudge.hasJoined(member)) {
            return;
        }
        if (calm || random.nextInt(8) > 0) {
            fetch(member);
        } else {
            step(new ShareEvent.Pass(member));
        }
    }

    private void read(String member, long first) {
        if (!calm && random.nextInt(8) == 0) {
            step(random.nextBoolean() ? ShareEvent.ReadEnded.DECLINED : ShareEvent.ReadEnded.FAILED);
            return;
        }
        List<Span> read = batches.stream()
                .filter(batch -> batch.last() >= first)
                .limit(1 + random.nextInt(6))
                .toList();
        Span covered =
                new Span(first, read.isEmpty() ? logEnd - 1 : read.getLast().last());
        Demand demand = new Demand(1 + random.nextInt(20), 1 + random.nextInt(20), random.nextBoolean());
        apply(new ShareEvent.Acquire(member, demand, covered, read));
        step(ShareEvent.ReadEnded.DONE);
    }

    /** Ends some loads, calls and reads, or all in the calm phase. Returns true if there was any. */
    private boolean takeTurns() {
        int taken = 0;
        while ((calm || random.nextInt(4) > 0) && runOne(turns)) {
            QueueJudge.require(++taken <= 2 * logEnd + 100, "Q7.6: a member is called in vain, again and again");
        }
        return taken > 0;
    }

    private void acknowledge(String member) {
        List<Span> held = members.get(member);
        while (!held.isEmpty() && (calm || random.nextInt(3) > 0)) {
            Span span = held.remove(random.nextInt(held.size()));
            long last = calm || random.nextBoolean() ? span.last() : span.first() + random.nextLong(span.size());
            Verdict verdict = calm || random.nextInt(3) == 0 ? Verdict.ACCEPT : Verdict.values()[1 + random.nextInt(4)];
            if (someFail) {
                last = span.first();
                verdict = fails(last) ? Verdict.RELEASE : Verdict.ACCEPT;
            }
            if (verdict == Verdict.RENEW || last < span.last()) {
                held.add(verdict == Verdict.RENEW ? span : new Span(last + 1, span.last()));
            }
            send(member, new Acknowledgement(span.first(), last, verdict));
        }
    }

    private void send(String member, Acknowledgement one) {
        if (!core.isLoaded()) {
            return;
        }
        long start = core.records().start();
        long token = ++tokens;
        List<ShareEffect> effects =
                core.step(new MonoTime(nowMs), limits, new ShareEvent.Acknowledge(token, member, List.of(one)));
        boolean refused = effects.stream()
                .anyMatch(effect -> effect instanceof ShareEffect.Answered answer
                        && answer.token() == token
                        && answer.error() != ErrorCode.NONE);
        unanswered.put(token, refused ? () -> {} : judge.acknowledged(member, one, start, nowMs));
        carryOut(effects);
        proceed();
    }

    private List<ShareEffect> step(ShareEvent event) {
        List<ShareEffect> effects = apply(event);
        proceed();
        return effects;
    }

    private void proceed() {
        if (!core.isRetired()) {
            apply(new ShareEvent.Proceed(logEnd));
        }
        if (core.isRetired()) {
            elect();
        }
    }

    private List<ShareEffect> apply(ShareEvent event) {
        List<ShareEffect> effects = core.step(new MonoTime(nowMs), limits, event);
        lineJudge.check(event, effects);
        carryOut(effects);
        return effects;
    }

    private void carryOut(List<ShareEffect> effects) {
        if (core.isLoaded()) {
            judge.checkShape(core.records());
        }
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
                write(write.memory(), epoch, core.stateEpoch());
            } else if (effect instanceof ShareEffect.Load) {
                turns.add(this::load);
            } else if (effect instanceof ShareEffect.Call call) {
                turns.add(() -> answerCall(call.member()));
            } else if (effect instanceof ShareEffect.WriteLetters letters) {
                long[] offsets = letters.runs().stream()
                        .flatMapToLong(run -> LongStream.rangeClosed(run.first(), run.last()))
                        .limit(1 + random.nextInt(10))
                        .toArray();
                request(
                        () -> LongStream.of(offsets).forEach(judge::letterWritten),
                        () -> new ShareEvent.LettersWritten(offsets[offsets.length - 1] + 1),
                        new ShareEvent.LettersFailed());
            }
        }
    }

    /** The coordinator fences a write that names an old state epoch. */
    private void write(ShareMemory memory, int leaderEpoch, int namedStateEpoch) {
        request(
                () -> {
                    if (namedStateEpoch == stateEpoch) {
                        store.write(leaderEpoch, memory);
                    }
                },
                () -> namedStateEpoch == stateEpoch ? new ShareEvent.Written(true) : new ShareEvent.Ended(),
                new ShareEvent.Written(false));
    }

    private void served(String member, List<Run> ranges) {
        for (Run range : ranges) {
            judge.handedOut(member, range, core.records().start(), nowMs);
            members.get(member).add(new Span(range.first(), range.last()));
        }
    }

    /** Of eight requests one is lost, one is late, one is done without an answer, and one is done again later. */
    private void request(Runnable work, Supplier<ShareEvent> success, ShareEvent failure) {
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
                step(dice >= 3 ? success.get() : failure);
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
