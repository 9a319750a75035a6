package io.tidemark.broker.disks;

import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the drive states that the controllers have confirmed, and builds the next report. Called on the thread of the
 * {@link DiskKeeper} only.
 */
final class DriveStates {
    /** The free bytes are reported when they have changed by this part of the disk. */
    private static final int STEPS = 100;

    /** A snapshot of the drives: the online directories by id, and the failed ones. */
    record Look(Map<String, LogDirectory> serving, List<LogDirectory> failed) {}

    private final List<? extends Drive> drives;
    /** The time after which the replicas of an offline disk are rebuilt on others; negative for never (D8). */
    private final long rebuildDelayMs;
    /** The last snapshot that the metadata has confirmed. */
    private Look confirmed;

    private final Map<String, Long> offlineSinceMs = new HashMap<>();
    /** The ids of the offline disks that an operator has given up for good. Reports leave them out. */
    private final Set<String> forgotten = new HashSet<>();

    DriveStates(List<? extends Drive> drives, long rebuildDelayMs) {
        this.drives = drives;
        this.rebuildDelayMs = rebuildDelayMs;
        this.confirmed = new Look(look().serving, List.of());
    }

    Look look() {
        Look look = new Look(new LinkedHashMap<>(), new ArrayList<>());
        for (Drive drive : drives) {
            LogDirectory directory = drive.directory();
            if (directory != null && directory.failed()) {
                look.failed.add(directory);
            } else if (directory != null) {
                look.serving.put(directory.id(), directory);
            }
        }
        return look;
    }

    void confirm(Look look, BrokerDisks known) {
        confirmed = look;
        forgotten.removeIf(id -> known.disk(id) == null || known.isOnline(id));
        offlineSinceMs.keySet().removeIf(id -> known.disk(id) == null || known.isOnline(id));
    }

    List<LogDirectory> unreported(Look look) {
        return look.failed.stream()
                .filter(one -> !confirmed.failed.contains(one))
                .toList();
    }

    boolean isConfirmed(LogDirectory directory) {
        return confirmed.serving.containsValue(directory);
    }

    void forget(String id) {
        forgotten.add(id);
    }

    /** Describes an online directory, with its size and free bytes as last measured. */
    static DiskState state(LogDirectory directory, Predicate<Path> cordoned) {
        return new DiskState(
                directory.id(),
                directory.path().toString(),
                DiskState.Status.ONLINE,
                cordoned.test(directory.path()),
                directory.room().totalBytes(),
                directory.room().freeBytes(),
                directory.found().disk().evidence());
    }

    List<DiskReport> reports(Look look, BrokerDisks known, Predicate<Path> cordoned, long nowMs) {
        List<DiskReport> reports = new ArrayList<>();
        for (LogDirectory directory : look.serving.values()) {
            DiskState now = state(directory, cordoned);
            DiskState old = known.disk(now.id());
            reports.add(new DiskReport(
                    old != null && isAlike(old, now) ? old : now,
                    isConfirmed(directory) ? List.of() : directory.found().logs()));
        }
        boolean allRead = look.serving.size() == drives.size();
        for (DiskState old : known.disks()) {
            if (!look.serving.containsKey(old.id()) && (old.online() || !allRead && !forgotten.contains(old.id()))) {
                boolean givenUp = rebuildDelayMs >= 0
                        && nowMs - offlineSinceMs.computeIfAbsent(old.id(), id -> nowMs) >= rebuildDelayMs;
                reports.add(new DiskReport(givenUp ? old.with(DiskState.Status.GIVEN_UP) : old.offline(), List.of()));
            }
        }
        return reports;
    }

    private static boolean isAlike(DiskState old, DiskState now) {
        long step = now.capacity() / STEPS;
        return old.online()
                && old.cordoned() == now.cordoned()
                && old.path().equals(now.path())
                && Math.abs(old.free() - now.free()) <= step
                && Math.abs(old.capacity() - now.capacity()) <= step;
    }

    /** Describes each change of a disk in words, for the log and the report. Ignores the free bytes. */
    static List<String> news(Look look, BrokerDisks before, BrokerDisks after) {
        List<String> words = new ArrayList<>();
        for (DiskState now : after.disks()) {
            DiskState old = before.disk(now.id());
            if (old == null || old.status() != now.status()) {
                words.add("disk " + now.name() + " is " + now.status().words()
                        + look.failed.stream()
                                .filter(one -> one.id().equals(now.id()) && before.isOnline(now.id()))
                                .map(one -> ": " + one.failure().getMessage())
                                .findFirst()
                                .orElse(""));
            } else if (old.cordoned() != now.cordoned()) {
                words.add("disk " + now.name() + (now.cordoned() ? " is cordoned" : " is no longer cordoned"));
            }
        }
        before.disks().stream()
                .filter(old -> after.disk(old.id()) == null)
                .forEach(old -> words.add("the former disk " + old.name() + " is gone, with its logs"));
        return words;
    }
}
