package io.tidemark.tool.backup.upkeep;

import io.tidemark.common.client.Environment;
import io.tidemark.common.client.Meter;
import io.tidemark.model.PartitionId;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.BackupListing;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackRange;
import io.tidemark.tool.backup.format.PackRanges;
import io.tidemark.tool.backup.format.Summary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Reads backups completely and checks every byte that a restore would read, without a cluster (W8). Consecutive backups
 * share most pieces, and each piece is read once. One instance serves one command.
 */
public final class Verifier {
    /**
     * A backup, and a sentence for each of its first damaged files and one that names all damaged topics; none if it is
     * whole.
     */
    public record Verdict(String id, List<String> damage) {}

    private static final int NAMED_FILES = 10;

    private final Backups backups;
    private final Environment environment;
    private final Meter meter;
    private final Map<PackRange, String> damaged = new ConcurrentHashMap<>();
    /** The files in which a check has failed. */
    private final Set<String> damagedPacks = ConcurrentHashMap.newKeySet();
    /** The last backup whose pieces were checked; null before the first. */
    private Catalog checked;

    public Verifier(Backups backups, Environment environment, Meter meter) {
        this.backups = backups;
        this.environment = environment;
        this.meter = meter;
    }

    /** Verifies one backup. */
    public Verdict verify(Summary backup) throws IOException {
        meter.begin("verifying", backup.bytes());
        return verify(backup.id(), backups.catalogs()).orElseThrow();
    }

    /** Verifies all backups, oldest first. Leaves out those that another command prunes meanwhile. */
    public List<Verdict> verifyAll() throws IOException {
        BackupListing files = backups.files();
        meter.begin("verifying", files.packs().bytes());
        List<Verdict> verdicts = new ArrayList<>();
        Map<String, String> catalogs = files.catalogs();
        for (String id : files.catalogs().keySet()) {
            Optional<Verdict> verdict = verify(id, catalogs);
            Map<String, String> now =
                    verdict.isEmpty() || verdict.get().damage().isEmpty() ? catalogs : backups.catalogs();
            if (!now.equals(catalogs) || !now.containsKey(id)) {
                catalogs = now;
                verdict = now.containsKey(id) ? verify(id, now) : Optional.empty();
            }
            verdict.ifPresent(verdicts::add);
        }
        return verdicts;
    }

    /**
     * Marks the damaged packs in the store, so that the next backup does not build on their damage. It needs no lock.
     */
    public void markDamage() throws IOException {
        if (damagedPacks.isEmpty()) {
            return;
        }
        BackupListing files = backups.files();
        for (String pack : new TreeSet<>(damagedPacks)) {
            if (files.packs().contains(pack) && !files.marked().contains(pack)) {
                backups.store().put(BackupListing.mark(pack), ByteBuffer.allocate(0));
            }
        }
    }

    /** Returns nothing for a partial catalog. */
    private Optional<Verdict> verify(String id, Map<String, String> files) throws IOException {
        try {
            if (files.containsKey(id) && backups.head(files.get(id)).summary().partial()) {
                return Optional.empty();
            }
            return Optional.of(new Verdict(id, check(backups.load(id, files, checked))));
        } catch (BackupException.Damaged e) {
            return Optional.of(new Verdict(id, List.of(e.getMessage())));
        }
    }

    private List<String> check(Catalog catalog) throws IOException {
        Map<PartitionId, Future<Map<Integer, String>>> tasks = new TreeMap<>();
        for (PartitionId partition : new TreeSet<>(catalog.pieces().keySet())) {
            tasks.put(partition, environment.start(() -> check(catalog, partition)));
        }
        Map<Integer, String> byPack = new TreeMap<>();
        Set<String> topicIds = new HashSet<>();
        for (var task : tasks.entrySet()) {
            Environment.await(task.getValue()).forEach((pack, problem) -> {
                byPack.putIfAbsent(pack, problem);
                topicIds.add(task.getKey().topicId().toString());
            });
        }
        checked = catalog;
        List<String> damage =
                new ArrayList<>(byPack.values().stream().limit(NAMED_FILES).toList());
        if (!damage.isEmpty()) {
            damage.add(catalog.contents().topics().stream()
                    .filter(topic -> topicIds.contains(topic.id()))
                    .map(Contents.Topic::name)
                    .collect(Collectors.joining(
                            ",",
                            "damaged topics: ",
                            "; 'tidemark backup restore' with --exclude restores the others")));
        }
        return damage;
    }

    /** Returns the damage by the number of the pack. */
    private Map<Integer, String> check(Catalog catalog, PartitionId partition) throws IOException {
        PackRanges pieces = catalog.piecesOf(partition);
        long knownTo = checked == null ? 0 : pieces.sharedTo(checked.piecesOf(partition));
        Map<Integer, String> found = new HashMap<>();
        for (PackRange piece : pieces) {
            // A run that could not read the last catalog may have used the number of a lost pack again.
            if (piece.end() > knownTo || !catalog.run(piece.pack()).equals(checked.run(piece.pack()))) {
                try {
                    backups.check(catalog, partition, piece);
                    damaged.remove(piece);
                } catch (BackupException.Damaged e) {
                    damaged.put(piece, e.getMessage());
                    damagedPacks.add(catalog.pack(piece.pack()));
                }
                meter.add(piece.length());
            }
            if (found.size() < NAMED_FILES && damaged.containsKey(piece)) {
                found.put(piece.pack(), damaged.get(piece));
            }
        }
        return found;
    }
}
