package io.tidemark.broker.core.replica;

import io.tidemark.model.Check;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs one broker's replica on a model log: carries out the effects at once, and keeps what the broker sends. */
final class Node {
    final int id;
    final ModelLog log;
    final Replica replica;
    final ReplicaSettings settings;
    final RackDistances distances = new RackDistances();
    /** Broker epoch of this incarnation. */
    final long brokerEpoch;

    final List<Effect> effects = new ArrayList<>();
    final Map<Long, Effect.ProduceAnswered> answers = new HashMap<>();
    final Map<Long, Effect.RecordsDeleted> deletions = new HashMap<>();
    final Deque<Effect.SendAlter> alters = new ArrayDeque<>();
    /** Contents of produce requests that have not been staged yet. */
    private final Map<Long, List<String>> contents = new HashMap<>();
    /** Batches of the fetch answer that is being handled. */
    private List<ModelLog.Batch> atHand = List.of();

    /** True if a write returns within the step that staged it. */
    boolean writesAtOnce = true;
    /** True if a log start becomes durable within the step that moved it. */
    boolean storesAtOnce = true;

    Node(int id, PartitionId partition, ModelLog log, long highWatermark, long brokerEpoch) {
        this(id, partition, log, highWatermark, brokerEpoch, LeaderLease.endless(), 0);
    }

    Node(
            int id,
            PartitionId partition,
            ModelLog log,
            long highWatermark,
            long brokerEpoch,
            LeaderLease lease,
            long slowMs) {
        this.id = id;
        this.log = log;
        this.brokerEpoch = brokerEpoch;
        ReplicaSettings usual = ReplicaSettings.defaults(id);
        this.settings = new ReplicaSettings(
                id,
                usual.lagTimeMaxMs(),
                slowMs,
                usual.alterRetryMs(),
                usual.refusedRetryMs(),
                usual.fetchBackoffMs(),
                usual.fetchRetryMs(),
                lease,
                distances);
        this.replica =
                new Replica(partition, settings, log.start(), log.end(), highWatermark, log.epochs(), LogFacts.NONE);
    }

    /** Returns the effects of this event and of the events that follow from it. */
    List<Effect> step(long nowMs, ReplicaEvent event) {
        return obey(nowMs, replica.step(new MonoTime(nowMs), event));
    }

    ReadVerdict read(long nowMs, Fetch fetch) {
        Effects wanted = new Effects();
        ReadVerdict verdict = replica.read(new MonoTime(nowMs), fetch, wanted);
        obey(nowMs, wanted);
        return verdict;
    }

    private List<Effect> obey(long nowMs, Effects wanted) {
        MonoTime now = new MonoTime(nowMs);
        List<Effect> all = new ArrayList<>();
        for (Effect effect : wanted.list()) {
            all.add(effect);
            effects.add(effect);
            run(now, effect, all);
        }
        if (writesAtOnce && replica.stagedEnd() > replica.logEnd()) {
            all.addAll(step(nowMs, new ReplicaEvent.Written(replica.stagedEnd())));
        }
        Check.that(
                replica.logStart() <= replica.highWatermark() && replica.highWatermark() <= replica.logEnd(),
                "log start <= high watermark <= end (R1.4)");
        return all;
    }

    private void run(MonoTime now, Effect effect, List<Effect> all) {
        if (effect instanceof Effect.Stage stage) {
            long offset = stage.baseOffset();
            for (String content : contents.remove(stage.token())) {
                log.append(new ModelLog.Batch(offset, offset, stage.epoch(), content));
                offset++;
            }
        } else if (effect instanceof Effect.StageFetched fetched) {
            atHand.subList(fetched.from(), fetched.to()).forEach(log::append);
        } else if (effect instanceof Effect.PersistEpochs persist) {
            log.epochs(persist.epochs());
        } else if (effect instanceof Effect.Truncate truncate) {
            log.truncate(truncate.offset());
            all.addAll(step(now.ms(), new ReplicaEvent.LogTruncated(log.start(), log.end(), log.epochs())));
        } else if (effect instanceof Effect.TruncateFully truncate) {
            log.truncateFully(truncate.offset());
            all.addAll(step(now.ms(), new ReplicaEvent.LogTruncated(log.start(), log.end(), log.epochs())));
        } else if (effect instanceof Effect.RaiseLogStart raise) {
            log.start(raise.logStart());
        } else if (effect instanceof Effect.StoreLogStart store) {
            if (storesAtOnce) {
                all.addAll(step(now.ms(), new ReplicaEvent.LogStartStored(store.logStart())));
            }
        } else if (effect instanceof Effect.ProduceAnswered answer) {
            Check.that(answers.put(answer.token(), answer) == null, "a produce is answered once");
        } else if (effect instanceof Effect.SendAlter alter) {
            alters.add(alter);
        } else if (effect instanceof Effect.RecordsDeleted deleted) {
            Check.that(deletions.put(deleted.token(), deleted) == null, "a deletion is answered once");
        }
    }

    void produce(long nowMs, long token, int acks, long deadlineMs, List<String> values) {
        contents.put(token, values);
        step(
                nowMs,
                new ReplicaEvent.ProduceRequested(
                        token, (short) acks, deadlineMs, values.size(), ProducerVerdict.FRESH));
        contents.remove(token);
    }

    void receive(long nowMs, World.Answer answer) {
        atHand = answer.batches();
        step(nowMs, answer.event());
        atHand = List.of();
    }

    /** The error in the answer to a produce request; null while it waits. */
    ErrorCode answer(long token) {
        return answers.containsKey(token) ? answers.get(token).error() : null;
    }

    boolean has(Class<? extends Effect> kind) {
        return effects.stream().anyMatch(kind::isInstance);
    }

    /** Takes the AlterPartition that the broker sent last; null if there is none. */
    Effect.SendAlter takeAlter() {
        return alters.pollLast();
    }

    long end() {
        return replica.logEnd();
    }

    long mark() {
        return replica.highWatermark();
    }
}
