package io.tidemark.broker.sim;

import io.tidemark.broker.sim.judge.JudgedTransaction;
import io.tidemark.model.PartitionId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** One transaction as its application sees it. Each of its records carries its number. */
final class ClientTransaction {
    final int number;
    final String id;
    final Identity producer;
    final boolean newClient;
    final JudgedTransaction judged;

    /** When it began, in microseconds. */
    final long begunAt;

    /**
     * The number of losses that its coordinator's log had had when its producer got its epoch; -1 if that is unknown.
     */
    final int afterLosses;

    /** The partitions whose former leaders have acknowledged a write of it after a loss. */
    final Set<PartitionId> lostIn = new HashSet<>();

    /** The partitions that have exposed records of it before any loss. Plots aim only at these. */
    final Set<PartitionId> plotted = new HashSet<>();

    /** The outcome that the client has asked for, true for a commit; null before its EndTxn. */
    Boolean asked;

    /** The same transaction in the log of its coordinator; null until that is known. */
    StateHistory.Run run;

    /** Its records in each partition that has exposed any. */
    final Map<PartitionId, TransactionScan.Span> spans = new TreeMap<>();

    ClientTransaction(int number, String id, Identity producer, boolean newClient, long begunAt, int afterLosses) {
        this.number = number;
        this.id = id;
        this.producer = producer;
        this.newClient = newClient;
        this.begunAt = begunAt;
        this.afterLosses = afterLosses;
        this.judged = new JudgedTransaction("x" + number);
    }

    @Override
    public String toString() {
        return "x" + number + " (" + id + " " + producer + (newClient ? " new)" : " old)");
    }
}
