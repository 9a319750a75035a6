package io.tidemark.broker.sim;

import io.tidemark.broker.sim.judge.Judge;
import io.tidemark.broker.sim.judge.JudgedLog;
import io.tidemark.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/**
 * Leads the clients of one cluster to the {@link Judge} of each topic, and tells the judge the settings that the
 * operator has chosen. Only the strict mode has judges. The mirrored topics have one that both clusters share.
 */
final class Witness {
    private final Simulation sim;
    private final Judge own = new Judge();
    private final Judge ofMirrors;

    /** All logs of the mirrored topic that is deleted and created again, in both clusters. */
    private final List<JudgedLog> changing;

    /** @param first the witness of the cluster whose twin this one is, or null */
    Witness(Simulation sim, Witness first) {
        this.sim = sim;
        this.ofMirrors = first == null ? new Judge() : first.ofMirrors;
        this.changing = first == null ? new ArrayList<>() : first.changing;
    }

    Optional<Judge> judge(String topic) {
        return sim.strict() ? Optional.of(MirrorWork.covers(topic) ? ofMirrors : own) : Optional.empty();
    }

    /**
     * Returns the log of a partition. A mirrored topic is one log in both clusters, so the copy must have what the
     * source has acknowledged. The topic that is deleted and created again is an exception, as its name says nothing.
     */
    Optional<JudgedLog> log(String topic, PartitionId id) {
        return judge(topic).map(judge -> {
            boolean byName = topic.equals(MirrorWork.PLAIN) || topic.equals(MirrorWork.COMPACTED);
            JudgedLog log =
                    judge.log(byName ? topic + "-" + id.partition() : id, topic, id.partition(), settings(topic));
            if (topic.startsWith(MirrorWork.CHANGING) && !changing.contains(log)) {
                changing.add(log);
                log.isMirroredWith(changing);
            }
            return log;
        });
    }

    private JudgedLog.Settings settings(String topic) {
        long bytes = sim.profile().log().retention().bytes();
        if (Topic.isInternal(topic)) {
            return new JudgedLog.Settings(true, -1, -1);
        } else if (MirrorWork.covers(topic)) {
            return new JudgedLog.Settings(topic.startsWith(MirrorWork.COMPACTED), bytes, -1);
        }
        if (sim.unsetTimes() != null) {
            return new JudgedLog.Settings(
                    sim.compacts(),
                    bytes,
                    UnsetTimesWork.BACKDATED_MS + sim.unsetTimes().retentionMs());
        }
        return new JudgedLog.Settings(sim.compacts(), bytes, sim.tier() == null ? -1 : sim.tier().retentionMs);
    }

    /** Asks for the verdicts, after the {@link LastReader} of each cluster has ended. */
    void close() {
        own.close(sim.wallMs());
        ofMirrors.close(sim.wallMs());
    }
}
