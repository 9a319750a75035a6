package io.tidemark.broker.storage.directory;

import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.HiddenName;
import java.util.ArrayList;
import java.util.List;

/**
 * One replica's exclusive hold on its partition id and on a folder name in a data directory. The partition passes it to
 * {@link LogStore} in place of a name, because the folder can be renamed while the log is open. {@link Claims} guards
 * the fields.
 */
public final class Claim {
    final PartitionId id;
    /** The name that the folder should have; differs from {@link #held} until the claim gets it. */
    LogName wanted;
    /** The name of the folder; null while the claim waits for one. */
    volatile LogName held;
    /** True from the creation of the log until its removal. */
    boolean movable;

    /** Runs when the claim gets its first name; null afterwards. */
    Runnable granted;
    /** The claims that wait for this one's id or name, in order. */
    final List<Claim> waiters = new ArrayList<>(0);

    public Claim(LogName name, PartitionId id) {
        this.id = id;
        this.wanted = name;
    }

    LogName hiddenName() {
        return new LogName(HiddenName.of(id.topicId()), id.partition());
    }
}
