package io.tidemark.tool.backup.format;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of a store at one moment, sorted by their kind. This class also makes all file names. They consist of
 * numbers and random parts, so no name from a cluster or a catalog can lead out of the folder, and no file is written
 * over another.
 */
public final class BackupListing {
    public static final String LOCKS = "locks/";
    static final String CATALOGS = "catalogs/";
    static final String RUN = "[0-9a-f]{16}";

    private static final Pattern CATALOG = Pattern.compile(CATALOGS + "(\\d{8}-" + RUN + ")\\.(full|delta)");
    private static final Pattern PART = Pattern.compile(CATALOG.pattern() + "\\.\\d{1,9}");

    /** Follows the name of a pack in that of the empty file with which {@code verify} marks it as damaged. */
    private static final String MARK = ".damaged";

    /** The files that macOS and Windows leave in a folder unasked. */
    private static final Pattern LITTER = Pattern.compile("(.*/)?(\\.DS_Store|Thumbs\\.db|\\._[^/]*)");

    /** The file of each catalog by its id. If a catalog has both files, the full one counts. */
    private final NavigableMap<String, String> catalogs = new TreeMap<>();

    private final PackFiles packs;
    private final Set<String> marked = new HashSet<>();
    private final List<String> obsolete = new ArrayList<>();
    private final List<MatchResult> parts = new ArrayList<>();
    private final List<String> strangers = new ArrayList<>();

    BackupListing(Store store, String folder) throws StoreException {
        PackFiles.Builder found = new PackFiles.Builder();
        store.list(folder, file -> {
            if (!found.add(file)) {
                add(file.name());
            }
        });
        packs = found.build();
        parts.stream().filter(this::isUnused).map(MatchResult::group).forEach(obsolete::add);
        strangers.removeIf(name -> isLock(name)
                || name.startsWith(Store.CHECKS)
                || LITTER.matcher(name).matches());
    }

    private void add(String name) {
        Matcher catalog = CATALOG.matcher(name);
        Matcher part = PART.matcher(name);
        String unmarked = name.endsWith(MARK) ? name.substring(0, name.length() - MARK.length()) : "";
        if (PackFiles.isName(unmarked)) {
            marked.add(unmarked);
        } else if (part.matches()) {
            parts.add(part.toMatchResult());
        } else if (!catalog.matches()) {
            strangers.add(name);
        } else if (catalogs.put(catalog.group(1), name) != null) {
            catalogs.put(catalog.group(1), catalog(catalog.group(1), true));
            obsolete.add(catalog(catalog.group(1), false));
        }
    }

    /**
     * The parts of a full file stay even while only the delta exists. A command that has lost its lock may still write
     * that file, which then counts.
     */
    private boolean isUnused(MatchResult part) {
        String counting = catalogs.get(part.group(1));
        return counting == null
                || (part.group(2).equals("delta") && !part.group().startsWith(counting));
    }

    public static String lock(String process, String random) {
        return LOCKS + process + "-" + random + ".lock";
    }

    public static boolean isLock(String name) {
        return name.matches(LOCKS + "[^/]+-" + RUN + "\\.lock");
    }

    public static String pack(int number, String run) {
        return "packs/" + Strings.padStart(Integer.toString(number), 9, '0') + "-" + run + ".pack";
    }

    /** Returns the file that marks a pack as damaged. */
    public static String mark(String pack) {
        return pack + MARK;
    }

    public static String catalog(String id, boolean full) {
        return CATALOGS + id + (full ? ".full" : ".delta");
    }

    /** Returns the file of a catalog's part. The first has the number 1. */
    static String part(String catalog, int number) {
        return catalog + "." + number;
    }

    /** Returns the id of a run's catalog with that number. */
    public static String id(int number, String run) {
        return Strings.padStart(Integer.toString(number), 8, '0') + "-" + run;
    }

    /** Returns the number with which an id begins. */
    public static int number(String id) {
        return Integer.parseInt(id.substring(0, id.indexOf('-')));
    }

    /** Returns the file names by id, oldest first. */
    public NavigableMap<String, String> catalogs() {
        return catalogs;
    }

    public PackFiles packs() {
        return packs;
    }

    /** Returns the packs in which {@code verify} has found damage. */
    public Set<String> marked() {
        return marked;
    }

    /** Returns the files of catalogs that a full file has replaced, and the parts that no catalog needs. */
    public List<String> obsolete() {
        return obsolete;
    }

    /** Returns the files that are no part of a backup. */
    public List<String> strangers() {
        return strangers;
    }

    /** Fails unless every pack of these partitions exists in its full length. */
    public void requirePacks(Catalog catalog, Predicate<PartitionId> wanted) throws BackupException {
        PackRange lost = Iterables.getFirst(
                missing(Maps.filterKeys(catalog.pieces(), wanted::test), catalog.runs())
                        .values(),
                null);
        if (lost != null) {
            throw new BackupException.Damaged(catalog.pack(lost.pack()), "is missing or too short");
        }
    }

    /** Returns the first piece of each partition whose pack is missing or too short. */
    public Map<PartitionId, PackRange> missing(Map<PartitionId, PackRanges> all, NavigableMap<Integer, String> runs) {
        IntUnaryOperator sizes = packs.sizes(runs);
        Map<PartitionId, PackRange> missing = new TreeMap<>();
        all.forEach((partition, pieces) -> {
            for (PackRange piece : pieces) {
                if (sizes.applyAsInt(piece.pack()) < (long) piece.position() + piece.length()) {
                    missing.putIfAbsent(partition, piece);
                }
            }
        });
        return missing;
    }
}
