package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.BrokerRegistered;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Registers broker processes (R7.1-R7.3, B5).
 *
 * <pre>
 * same incarnation as registered      updates the registration: epoch, fenced and shutting down stay as they are
 * another, sharing a directory id     takes over at once: no two processes hold the lock of one directory;
 *                                     refused while the old one still answers, for then the directory was copied
 * another, sharing none               refused while the old session lives; afterwards its logs count as unclean
 * </pre>
 *
 * A new incarnation leaves every ISR. Its ELR membership stays as it was if its log is <em>intact</em> ({@link
 * ReturnedLogs}). Otherwise the ELR membership is judged by the broker's report of the log ({@link ElrRules}). The registration is
 * the last record (R7.3), in the last entry if there are several.
 */
final class Registration {
    private Registration() {}

    static Decision decide(ClusterImage image, RegisterBroker command, DecideContext context) {
        return decide(image, command, context, EntryBound.USUAL);
    }

    /** @param most limit of one entry */
    static Decision decide(ClusterImage image, RegisterBroker command, DecideContext context, EntryBound most) {
        BrokerState old = image.broker(command.brokerId());
        boolean same = old != null && old.incarnationId().equals(command.incarnationId());
        String rival =
                old == null || same ? null : livingRival(old, command, context.sessionAlive(), context.stillAnswers());
        if (rival != null) {
            return refused(ErrorCode.DUPLICATE_BROKER_REGISTRATION, rival, command);
        }
        for (BrokerState other : image.brokers().values()) {
            if (other.id() != command.brokerId() && sharesDirectory(other, command)) {
                return refused(
                        ErrorCode.INVALID_REGISTRATION,
                        "broker " + other.id() + " is registered with the same data directory",
                        command);
            }
        }
        if (image.level() < command.minLevel() || image.level() > command.maxLevel()) {
            return refused(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the metadata level is " + image.level() + ", this broker reads " + command.minLevel() + " to "
                            + command.maxLevel(),
                    command);
        }
        if (same) {
            return amended(old, command);
        } else if (command.disks().disks().isEmpty() && image.disks().of(command.brokerId()) == null) {
            ReturnedLogs logs = new ReturnedLogs(image, old, command);
            List<PartitionChanged> changes =
                    PartitionMoves.returned(image, context.outOfService(), command.brokerId(), logs, most);
            return registered(image, command, changes, List.of(), logs.reason(), most);
        }
        return withDisks(image, old, command, context, most);
    }

    /** Returns why the registered incarnation must be assumed to be alive, or null if it need not be (B5). */
    static String livingRival(
            BrokerState old, RegisterBroker command, IntPredicate sessionAlive, IntPredicate stillAnswers) {
        if (sharesDirectory(old, command)) {
            return stillAnswers.test(old.id())
                    ? "broker " + old.id() + " runs as epoch " + old.epoch()
                            + " with a directory of the same id and may still be live; is this directory a copy?"
                    : null;
        }
        return sessionAlive.test(old.id())
                ? "broker " + old.id() + " may still be live as epoch " + old.epoch()
                        + " and shares no directory with this one"
                : null;
    }

    private static Decision amended(BrokerState old, RegisterBroker command) {
        BrokerRegistered record = record(command, old.epoch(), old.fenced());
        List<MetadataRecord> records = record.equals(asRecord(old)) ? List.of() : List.of(record);
        return Decision.of(
                records, new QuorumReply.Registered(old.epoch()), cause(command, old.epoch(), "same incarnation"));
    }

    /** D1: judges each directory by itself. */
    private static Decision withDisks(
            ClusterImage image, BrokerState old, RegisterBroker command, DecideContext context, EntryBound most) {
        BrokerDisks before = old == null
                ? BrokerDisks.only(command.brokerId(), command.directoryIds().get(0), "")
                : image.disks().of(old);
        BrokerDisks after = DiskChanges.registered(before, command);
        Map<String, ReturnedLogs> opened = new LinkedHashMap<>();
        for (DiskReport told : command.everyDisk()) {
            String id = told.disk().id();
            String evidence = old != null && before.isOnline(id)
                    ? ReturnedLogs.evidence(image, old, before.disk(id).evidence(), told)
                    : null;
            opened.put(id, new ReturnedLogs(image, command.brokerId(), told, evidence));
        }
        ReplicaSites sites = new ReplicaSites(image, context, before, after, opened).registered(most);
        List<String> words = new ArrayList<>();
        after.disks()
                .forEach(disk -> words.add(disk.name() + ": "
                        + (disk.online() ? opened.get(disk.id()).reason() : "offline")));
        before.disks().stream()
                .filter(disk -> after.disk(disk.id()) == null)
                .forEach(disk -> words.add("the former " + disk.name() + " is gone"));
        return registered(image, command, sites.changes(), sites.records(), String.join("; ", words), most);
    }

    private static Decision registered(
            ClusterImage image,
            RegisterBroker command,
            List<PartitionChanged> changes,
            List<MetadataRecord> ofDisks,
            String ofLogs,
            EntryBound most) {
        String reason = "new incarnation, " + ofLogs;
        List<PartitionChanged> part = most.first(changes);
        if (part.size() < changes.size()) {
            return Decision.firstPart(part, cause(command, -1, reason));
        }
        List<MetadataRecord> records = new ArrayList<>(changes);
        records.addAll(ofDisks);
        List<MetadataRecord> raised = LostEpochs.madeUp(image, command);
        records.addAll(raised);
        reason += raised.isEmpty() ? "" : "; its logs have later leader epochs than the metadata";
        records.add(record(command, BrokerRegistered.THIS_INDEX, true));
        return Decision.of(
                records, new QuorumReply.Registered(BrokerRegistered.THIS_INDEX), cause(command, -1, reason));
    }

    static boolean sharesDirectory(BrokerState broker, RegisterBroker command) {
        return !Collections.disjoint(broker.directoryIds(), command.directoryIds());
    }

    private static BrokerRegistered record(RegisterBroker command, long epoch, boolean fenced) {
        return new BrokerRegistered(
                command.brokerId(),
                epoch,
                command.incarnationId(),
                command.directoryIds(),
                command.endpoints(),
                command.rack(),
                command.bootEvidence(),
                command.minLevel(),
                command.maxLevel(),
                fenced,
                command.fileDefaults());
    }

    private static BrokerRegistered asRecord(BrokerState broker) {
        return new BrokerRegistered(
                broker.id(),
                broker.epoch(),
                broker.incarnationId(),
                broker.directoryIds(),
                broker.endpoints(),
                broker.rack(),
                broker.bootEvidence(),
                broker.minLevel(),
                broker.maxLevel(),
                broker.fenced(),
                broker.fileDefaults());
    }

    private static Decision refused(ErrorCode error, String message, RegisterBroker command) {
        return Decision.refused(error, message, cause(command, -1, message));
    }

    private static Cause cause(RegisterBroker command, long epoch, String reason) {
        return new Cause("RegisterBroker", command.brokerId(), epoch, "", reason);
    }
}
