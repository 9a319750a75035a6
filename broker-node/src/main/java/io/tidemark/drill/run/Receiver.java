package io.tidemark.drill.run;

import io.tidemark.drill.ReadRecord;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** A consumer or a member of a queue that reads on a thread of its own during a drill, and records what it receives. */
interface Receiver {
    void start();

    /** Ends the thread; {@link #reads} still returns the records. */
    void stop();

    /** True if this client, or its group, must receive the records of that partition of the drill. */
    boolean covers(TopicPartition partition);

    List<ReadRecord> reads(TopicPartition partition);

    /** Returns the number of confirmed commits that were checked or will be; 0 for a client that checks none. */
    long checkedCommits();

    /** Returns a line for each commit or acknowledgement that the cluster has confirmed and then forgotten. */
    List<String> lostCommits();

    /** Returns the error that ended the client early, or null. */
    String failure();
}
