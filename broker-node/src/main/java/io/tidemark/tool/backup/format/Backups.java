package io.tidemark.tool.backup.format;

import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The backups in one store. It lists them, loads and writes their catalogs, and opens readers for their batches. All
 * calls block. Only {@link #read} may be called by several threads.
 */
public final class Backups implements Archive {
    /** The pieces of a catalog go into a scratch file if they take more bytes than this. */
    private static final int HEAP_BYTES = 8 << 20;

    private final Store store;
    private final int heapBytes;
    private final int fileBytes;
    /** Has weak references, so that the file of an unused catalog is closed even without {@link #forgetCatalogs}. */
    private final Set<ScratchFile> scratchFiles = Collections.newSetFromMap(new WeakHashMap<>());
    /** Keeps the small heads by file name. Files never change, and a repeated backup would read thousands each time. */
    private final Map<String, Head> heads = new HashMap<>();

    public Backups(Store store) {
        this(store, HEAP_BYTES, Integer.MAX_VALUE);
    }

    /**
     * Takes other limits, so that a test reaches them with few pieces.
     *
     * @param heapBytes the largest list of pieces that stays on the heap
     * @param fileBytes a larger catalog is written in parts
     */
    public Backups(Store store, int heapBytes, int fileBytes) {
        this.store = store;
        this.heapBytes = heapBytes;
        this.fileBytes = fileBytes;
    }

    public Store store() {
        return store;
    }

    /** Lists all files of the store. */
    public BackupListing files() throws IOException {
        BackupListing files = new BackupListing(store, "");
        heads.keySet().retainAll(new HashSet<>(files.catalogs().values()));
        return files;
    }

    /** Returns the file name of each catalog by its id, oldest first. */
    public NavigableMap<String, String> catalogs() throws IOException {
        return new BackupListing(store, BackupListing.CATALOGS).catalogs();
    }

    /**
     * Returns the backups, oldest first and without partial catalogs. Fails if there is none.
     *
     * @param damaged receives the problem of each catalog that is left out because it cannot be read
     */
    public List<Summary> list(Consumer<String> damaged) throws IOException {
        return list(damaged, Map.of());
    }

    private List<Summary> list(Consumer<String> damaged, Map<String, Long> sizes) throws IOException {
        List<Summary> found = new ArrayList<>();
        for (String file : catalogs().values()) {
            try {
                Head head = sizes.containsKey(file)
                        ? new CatalogFile(store, file).within(sizes).head()
                        : head(file);
                found.add(head.summary());
            } catch (BackupException.Damaged e) {
                if (!catalogs().containsValue(file)) {
                    return list(damaged, sizes); // Another command has pruned meanwhile.
                }
                damaged.accept(e.getMessage());
            }
        }
        boolean begun = found.removeIf(Summary::partial);
        if (found.isEmpty()) {
            String remedy = store.location().matches(".*/(catalogs|packs|locks)/?")
                    ? "try the folder above it"
                    : "check the path, and that its disk is mounted";
            throw new BackupException(store.location()
                    + (begun
                            ? " has only an unfinished backup; 'tidemark backup create' continues it"
                            : " has no readable backup; " + remedy));
        }
        return found;
    }

    /** Lists the backups for a caller that loads none of them, and so would not notice a truncated catalog. */
    public List<Summary> listUntruncated(Consumer<String> damaged) throws IOException {
        return list(
                damaged,
                store.list(BackupListing.CATALOGS).stream()
                        .collect(Collectors.toMap(Store.Entry::name, Store.Entry::size)));
    }

    /** Returns the backup that has this id, or whose id begins with this number. */
    public static Summary find(List<Summary> backups, String idOrNumber) throws BackupException {
        return backups.stream()
                .filter(backup ->
                        backup.id().equals(idOrNumber) || backup.id().matches("0*" + Pattern.quote(idOrNumber) + "-.*"))
                .findFirst()
                .orElseThrow(() -> new BackupException(
                        "there is no backup " + idOrNumber + "; 'tidemark backup list' shows the ids"));
    }

    public Head head(String file) throws IOException {
        Head head = heads.containsKey(file) ? heads.get(file) : new CatalogFile(store, file).head();
        if (!head.parent().isEmpty()) {
            heads.put(file, head);
        }
        return head;
    }

    /** Loads a catalog together with those that it builds on. */
    public Catalog load(String id) throws IOException {
        return load(id, catalogs(), null);
    }

    /** @param known a catalog that need not be read again if this one builds on it; may be null */
    public Catalog load(String id, Map<String, String> files, Catalog known) throws IOException {
        Deque<CatalogFile> chain = new ArrayDeque<>();
        NavigableMap<Integer, String> runs = new TreeMap<>();
        String next = id;
        do {
            chain.addFirst(new CatalogFile(store, fileOf(next, files)));
            Head head = chain.getFirst().head();
            head.packs()
                    .forEach((run, numbers) -> Arrays.stream(numbers).min().ifPresent(lowest -> runs.put(lowest, run)));
            next = head.parent();
        } while (!next.isEmpty()
                && (known == null || !next.equals(known.summary().id())));

        Map<PartitionId, PackRanges> pieces = new HashMap<>();
        int depth = chain.size() - 1;
        if (!next.isEmpty()) {
            pieces.putAll(known.pieces());
            known.runs().forEach(runs::putIfAbsent);
            depth += known.depth() + 1;
        }
        for (CatalogFile file : chain) {
            pieces = file.pieces(pieces, runs, file.piecesBytes() > heapBytes ? scratchFile() : null);
        }
        return new Catalog(chain.getLast().head().summary(), chain.getLast().contents(pieces), pieces, runs, depth);
    }

    private ScratchFile scratchFile() throws IOException {
        ScratchFile file = new ScratchFile();
        scratchFiles.add(file);
        return file;
    }

    /** Frees the disk that large catalogs take. No catalog that was loaded before may be used afterwards. */
    public void forgetCatalogs() throws IOException {
        for (ScratchFile file : scratchFiles) {
            file.close();
        }
        scratchFiles.clear();
    }

    /** Returns the file of a catalog that a backup needs. */
    public static String fileOf(String id, Map<String, String> files) throws BackupException {
        if (!files.containsKey(id)) {
            throw new BackupException.Damaged(BackupListing.CATALOGS + id + ".*", "is missing");
        }
        return files.get(id);
    }

    @Override
    public void requireFiles(Collection<Catalog> catalogs, Set<PartitionId> wanted) throws IOException {
        BackupListing files = files();
        for (Catalog catalog : catalogs) {
            files.requirePacks(catalog, wanted::contains);
        }
    }

    @Override
    public BlockReader read(Catalog catalog, PartitionId partition, long from) {
        return new BlockReader(store, catalog, partition, catalog.piecesOf(partition), from);
    }

    /** Reads and checks all blocks of one piece. */
    public void check(Catalog catalog, PartitionId partition, PackRange piece) throws IOException {
        BlockReader reader = new BlockReader(store, catalog, partition, PackRanges.NONE.plus(piece), 0);
        while (reader.next() != null) {
            // The reader throws at damage.
        }
    }

    /**
     * Returns the first piece of each partition that is missing or damaged. It reads only the packs that {@code verify}
     * has marked, so their other pieces stay in use, and so does a pack that the user has put back from a copy.
     */
    public Map<PartitionId, PackRange> broken(Catalog catalog, BackupListing files) throws IOException {
        Map<PartitionId, PackRange> broken = files.missing(catalog.pieces(), catalog.runs());
        if (files.marked().isEmpty()) {
            return broken;
        }
        for (Map.Entry<PartitionId, PackRanges> partition : catalog.pieces().entrySet()) {
            for (PackRange piece : partition.getValue()) {
                if (piece.equals(broken.get(partition.getKey()))
                        || (files.marked().contains(catalog.pack(piece.pack()))
                                && isDamaged(catalog, partition.getKey(), piece))) {
                    broken.put(partition.getKey(), piece);
                    break;
                }
            }
        }
        return broken;
    }

    private boolean isDamaged(Catalog catalog, PartitionId partition, PackRange piece) throws IOException {
        try {
            check(catalog, partition, piece);
            return false;
        } catch (BackupException.Damaged e) {
            return true;
        }
    }

    /**
     * Writes a catalog, which makes its backup exist (W3).
     *
     * @param parent the catalog whose pieces need not be listed again; null to list all
     */
    public void write(Catalog catalog, Catalog parent) throws IOException {
        String file = BackupListing.catalog(catalog.summary().id(), parent == null);
        CatalogFile.Encoded encoded = CatalogFile.encode(catalog, parent, fileBytes);
        for (int i = 0; i < encoded.parts().size(); i++) {
            store.put(BackupListing.part(file, i + 1), encoded.parts().get(i));
        }
        store.put(file, encoded.file());
    }

    /** Reads between {@code least} and {@code most} bytes of a file that a backup needs. */
    static ByteBuffer get(Store store, String file, long position, int least, int most) throws IOException {
        try {
            ByteBuffer bytes = store.get(file, position, most).slice();
            if (bytes.limit() < least) {
                throw new BackupException.Damaged(file, "is too short");
            }
            return bytes;
        } catch (StoreException e) {
            throw e.kind() == StoreException.Kind.NO_FILE ? new BackupException.Damaged(file, "is missing") : e;
        }
    }
}
