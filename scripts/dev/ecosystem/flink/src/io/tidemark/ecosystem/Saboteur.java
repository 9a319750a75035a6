package io.tidemark.ecosystem;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;

/**
 * Passes records on, and fails its job on request. It runs in the thread of the sink, so the sink cannot commit while
 * it blocks. Only the first subtask fails. Requests are static, because Flink copies the function.
 */
final class Saboteur extends RichMapFunction<Tuple2<String, Long>, Tuple2<String, Long>>
        implements CheckpointedFunction, CheckpointListener {
    private static final long serialVersionUID = 1;
    private static final long NONE = -1;

    private static final AtomicReference<Failure> REQUESTED = new AtomicReference<>();

    enum Moment {
        /** A checkpoint has a transaction with records, and the sink has not committed it. */
        BEFORE_COMMIT,
        /** The sink has committed the transaction of the last checkpoint. */
        AFTER_COMMIT
    }

    /**
     * @param reached completes with the last checkpoint when the subtask blocks
     * @param released makes the blocked subtask fail
     */
    record Failure(Moment moment, CompletableFuture<Long> reached, CompletableFuture<Void> released) {}

    private long checkpoint = NONE;
    private boolean committed;
    private int recordsInCheckpoint;
    private int recordsSince;

    static Failure request(Moment moment) {
        Failure failure = new Failure(moment, new CompletableFuture<>(), new CompletableFuture<>());
        REQUESTED.set(failure);
        return failure;
    }

    @Override
    public Tuple2<String, Long> map(Tuple2<String, Long> record) throws Exception {
        Failure failure = REQUESTED.get();
        if (failure != null && isAt(failure.moment())) {
            REQUESTED.set(null);
            failure.reached().complete(checkpoint);
            failure.released().get();
            throw new IllegalStateException("the job fails on request, " + failure.moment());
        }
        recordsSince++;
        return record;
    }

    private boolean isAt(Moment moment) {
        return getRuntimeContext().getTaskInfo().getIndexOfThisSubtask() == 0
                && recordsInCheckpoint > 0
                && committed == (moment == Moment.AFTER_COMMIT);
    }

    @Override
    public void initializeState(FunctionInitializationContext context) {}

    @Override
    public void snapshotState(FunctionSnapshotContext context) {
        // A checkpoint after a gap is not used: its number is not the one in the transactional id.
        recordsInCheckpoint = context.getCheckpointId() == checkpoint + 1 ? recordsSince : 0;
        checkpoint = context.getCheckpointId();
        committed = false;
        recordsSince = 0;
    }

    @Override
    public void notifyCheckpointComplete(long completed) {
        committed = completed >= checkpoint;
    }
}
