package io.tidemark.broker.disks;

import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Site;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries out an operator's commands for the data directories of this broker: move, drain, online, format and forget.
 * Each result completes when the metadata has the change, or fails with a {@link DiskRefusal}. May be called on any
 * thread; the work runs on that of the {@link DiskKeeper}.
 */
public final class DiskOrders {
    private final DiskKeeper keeper;
    private final Executor thread;
    /**
     * The drive that is being opened, or null. Only one opens at a time: it must see the spare folders of all others.
     */
    private Drive opening;

    public DiskOrders(DiskKeeper keeper) {
        this.keeper = keeper;
        this.thread = keeper.ports.thread();
    }

    private CompletableFuture<Void> inTurn(Supplier<CompletableFuture<Void>> order) {
        return CompletableFuture.completedFuture(null).thenComposeAsync(nothing -> order.get(), thread);
    }

    private Drive drive(String path) {
        return keeper.drives.stream()
                .filter(drive -> DiskConfig.names(path, drive.path()))
                .findFirst()
                .orElseThrow(() -> new DiskRefusal(
                        Errors.LOG_DIR_NOT_FOUND,
                        "broker " + keeper.ports.brokerId() + " has no directory " + path + "; its log.dirs are "
                                + keeper.drives.stream().map(Drive::path).toList()));
    }

    private LogDirectory serving(String path) {
        LogDirectory directory = drive(path).serving();
        if (directory == null || !keeper.states.isConfirmed(directory)) {
            throw new DiskRefusal(
                    Errors.KAFKA_STORAGE_ERROR, path + " is offline; bring it back with 'tidemark disk online'");
        }
        return directory;
    }

    private BrokerDisks disks() {
        BrokerDisks disks = keeper.disks(keeper.image());
        if (disks == null) {
            throw new DiskRefusal(Errors.BROKER_NOT_AVAILABLE, "this broker is not registered yet; try again");
        }
        return disks;
    }

    /** Requests the move of a replica to that directory (D9). Naming its present directory cancels its move. */
    public CompletableFuture<Void> move(PartitionId id, String path) {
        return inTurn(() -> {
            LogDirectory target = serving(path);
            Site site = disks().site(id);
            if (!keeper.image().partitionsOf(keeper.ports.brokerId()).contains(id)) {
                throw new DiskRefusal(Errors.REPLICA_NOT_AVAILABLE, "this broker has no such replica");
            } else if (keeper.drives.size() == 1) {
                return CompletableFuture.completedFuture(null);
            } else if (keeper.isCordoned(target.path()) && !site.directory().equals(target.id())) {
                throw new DiskRefusal(Errors.INVALID_REPLICA_ASSIGNMENT, path + " is cordoned");
            }
            keeper.wake();
            return keeper.moves.order(id, target.id());
        });
    }

    /** Moves all replicas off a cordoned directory (D10). Completes when the metadata has their targets. */
    public CompletableFuture<Void> drain(String path) {
        return inTurn(() -> {
            LogDirectory source = serving(path);
            if (keeper.drives.size() == 1) {
                throw new DiskRefusal("this broker has no other directory; retire the broker instead");
            } else if (!keeper.isCordoned(source.path())) {
                throw new DiskRefusal(
                        "new replicas would still go to " + path + "; add it to " + DiskConfig.CORDONED + " first");
            }
            return keeper.whenSettled()
                    .thenCompose(nothing -> ReplicaOnDisk.survey(
                            keeper.ports.brokerId(),
                            keeper.ports.partitions(),
                            false,
                            keeper.moves.wanted(disks()),
                            keeper.image().partitionsOf(keeper.ports.brokerId())))
                    .thenComposeAsync(seen -> drain(source, seen), thread);
        });
    }

    private CompletableFuture<Void> drain(LogDirectory source, Map<PartitionId, ReplicaOnDisk> seen) {
        BrokerDisks disks = disks();
        Targets room = new Targets(
                disks, keeper.states.look().serving(), seen, keeper.image().timestampMs());
        Map<PartitionId, String> targets = new TreeMap<>();
        seen.keySet().stream()
                .sorted(Comparator.<PartitionId>comparingLong(
                                id -> -seen.get(id).bytes())
                        .thenComparing(id -> id))
                .forEach(id -> {
                    Site site = disks.site(id);
                    long bytes = seen.get(id).bytes();
                    if (site.target().equals(source.id())
                            && disks.disk(site.directory()).takesReplicas()) {
                        targets.put(id, site.directory());
                    } else if (source.id().equals(site.moving() ? site.target() : site.directory())) {
                        String target = room.next(source.id(), bytes)
                                .orElseThrow(
                                        () -> new DiskRefusal(
                                                "the other directories that are online and not cordoned have no room for the replicas of "
                                                        + source.path()
                                                        + "; nothing was moved. Make room, or use 'tidemark disk uncordon' or 'tidemark disk online'"));
                        targets.put(id, target);
                    }
                });
        keeper.wake();
        return CompletableFuture.allOf(targets.entrySet().stream()
                .map(one -> keeper.moves.order(one.getKey(), one.getValue()))
                .toArray(CompletableFuture[]::new));
    }

    /** Fails unless the metadata names the directory for no replica. */
    public CompletableFuture<Void> requireEmpty(String path) {
        return inTurn(() -> {
            String id = serving(path).id();
            BrokerDisks disks = disks();
            if (keeper.image().partitionsOf(disks.brokerId()).stream()
                    .anyMatch(replica -> disks.site(replica).names(id))) {
                throw new DiskRefusal(Errors.REASSIGNMENT_IN_PROGRESS, path + " still has replicas");
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Brings an offline directory back online; with {@code format}, formats a new disk first (D7). */
    public CompletableFuture<Void> online(String path, boolean format) {
        return inTurn(() -> {
            Drive drive = drive(path);
            if (drive.serving() != null && format) {
                throw new DiskRefusal(path + OwnResource.FORMATTED);
            }
            return keeper.drives.size() == 1
                    ? CompletableFuture.completedFuture(null)
                    : keeper.whenSettled().thenCompose(nothing -> reopen(drive, format));
        });
    }

    private CompletableFuture<Void> reopen(Drive drive, boolean format) {
        DriveStates.Look look = keeper.states.look();
        if (drive.serving() != null) {
            return CompletableFuture.completedFuture(null);
        } else if (opening != null) {
            throw new DiskRefusal(opening.path() + " is being recovered; try again when that is done");
        } else if (!keeper.states.unreported(look).isEmpty()
                || look.serving().values().stream().anyMatch(LogDirectory::switching)) {
            return keeper.whenSettledLater().thenCompose(nothing -> reopen(drive, format));
        }
        opening = drive;
        return drive.reopen(
                        format,
                        new BrokenMoves(
                                look.serving().values().stream()
                                        .flatMap(one -> one.spare().stream())
                                        .toList(),
                                true),
                        look.serving().keySet())
                .handleAsync(
                        (nothing, problem) -> {
                            opening = null;
                            if (problem != null) {
                                throw new DiskRefusal(drive.path() + " stays offline: " + drive.problem());
                            }
                            return keeper.whenSettled();
                        },
                        thread)
                .thenCompose(settled -> settled);
    }

    /**
     * Gives an offline disk up for good, also its last copies of partitions (D8). It is named by its path or its id.
     */
    public CompletableFuture<Void> forget(String name) {
        return inTurn(() -> {
            List<DiskState> offline = disks().disks().stream()
                    .filter(disk -> !disk.online()
                            && (disk.id().equals(name)
                                    || !disk.path().isEmpty() && DiskConfig.names(name, Path.of(disk.path()))))
                    .toList();
            if (offline.isEmpty()) {
                throw new DiskRefusal("broker " + keeper.ports.brokerId() + " has no offline disk " + name
                        + "; drain a disk that is online");
            }
            offline.forEach(disk -> keeper.states.forget(disk.id()));
            return keeper.whenSettled();
        });
    }
}
