package io.tidemark.broker.explore;

import io.tidemark.model.EpochAndOffset;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The records that their own leader has committed, and that no replica has set aside. A restored snapshot of a running
 * broker passes for its directory, so a leader may lack them. Two promises remain: a proven member of the ELR does not
 * truncate them (B26), and they do not vanish silently (B27).
 */
record Acknowledged(Set<EpochAndOffset> records) {
    static final Acknowledged NOTHING = new Acknowledged(Set.of());

    Acknowledged with(Brokers.Face broker) {
        if (!broker.leads() || broker.mark() == 0) {
            return this;
        }
        Set<EpochAndOffset> more = new HashSet<>(records);
        broker.log().from(0).stream()
                .filter(record -> record.epoch() == broker.leaderEpoch() && record.offset() < broker.mark())
                .forEach(more::add);
        return new Acknowledged(more);
    }

    Acknowledged without(Collection<EpochAndOffset> setAside) {
        return new Acknowledged(
                records.stream().filter(record -> !setAside.contains(record)).collect(Collectors.toSet()));
    }

    /** Forgets the records whose last copy was overwritten: no rule can save those. */
    Acknowledged stillIn(List<RecordLog> logs) {
        return without(records.stream().filter(record -> !anyHas(logs, record)).toList());
    }

    void checkKept(List<RecordLog> logs) {
        for (EpochAndOffset record : records) {
            if (!anyHas(logs, record)) {
                throw new Breach("B27: " + words(record) + " was acknowledged, is in no log, and was not set aside");
            }
        }
    }

    /** Checks the truncation by a proven member of the ELR. */
    void checkInTime(Brokers.Face follower, Brokers.Cut cut) {
        for (EpochAndOffset record : cut.truncated()) {
            if (records.contains(record)) {
                throw new Breach("B26: broker " + follower.id() + " is a proven member of the ELR and truncates "
                        + words(record) + ", which was acknowledged");
            }
        }
    }

    private static boolean anyHas(List<RecordLog> logs, EpochAndOffset record) {
        return logs.stream().anyMatch(log -> log.has(record));
    }

    private static String words(EpochAndOffset record) {
        return record.offset() + "@" + record.epoch();
    }
}
