package io.tidemark.tool.backup.format;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.tidemark.common.store.Store;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The packs that a store has listed, with their sizes. A month of backups can have a million, so they are kept as
 * numbers and not as names.
 */
public final class PackFiles {
    private static final Pattern NAME = Pattern.compile("packs/(\\d{9})-(" + BackupListing.RUN + ")\\.pack");

    /** The sorted packs of each run. An entry has the number of the pack in its upper half, and its size in the lower. */
    private final Map<String, long[]> byRun = new TreeMap<>();

    /** Collects the packs of a listing, in any order. */
    static final class Builder {
        private final Map<String, LongStream.Builder> byRun = new HashMap<>();

        /** Returns false if the file is no pack. */
        boolean add(Store.Entry file) {
            Matcher name = NAME.matcher(file.name());
            if (name.matches()) {
                byRun.computeIfAbsent(name.group(2), run -> LongStream.builder())
                        .add(entry(Integer.parseInt(name.group(1))) | Math.min(file.size(), Integer.MAX_VALUE));
                return true;
            }
            return false;
        }

        PackFiles build() {
            PackFiles packs = new PackFiles();
            byRun.forEach((run, entries) ->
                    packs.byRun.put(run, entries.build().sorted().distinct().toArray()));
            return packs;
        }
    }

    private PackFiles() {}

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    private static long entry(int number) {
        return (long) number << Integer.SIZE;
    }

    private static int number(long entry) {
        return (int) (entry >> Integer.SIZE);
    }

    /** Returns -1 if the entries lack the pack. The numbers have few gaps, so that leaves a short range to search. */
    private static int size(long[] entries, int number) {
        int last = entries.length - 1;
        if (last < 0 || number < number(entries[0]) || number > number(entries[last])) {
            return -1;
        }
        int from = Math.max(0, last - (number(entries[last]) - number));
        int found = Arrays.binarySearch(entries, from, Math.min(last, number - number(entries[0])) + 1, entry(number));
        int at = found >= 0 ? found : -found - 1;
        return at < entries.length && number(entries[at]) == number ? (int) entries[at] : -1;
    }

    private LongStream entries() {
        return byRun.values().stream().flatMapToLong(Arrays::stream);
    }

    public boolean contains(String pack) {
        Matcher name = NAME.matcher(pack);
        return name.matches()
                && size(byRun.getOrDefault(name.group(2), new long[0]), Integer.parseInt(name.group(1))) >= 0;
    }

    /** Returns the file names, which are made only when they are asked for. */
    public Iterable<String> names() {
        return FluentIterable.from(byRun.entrySet())
                .transformAndConcat(run -> Iterables.transform(
                        Longs.asList(run.getValue()), entry -> BackupListing.pack(number(entry), run.getKey())));
    }

    public long bytes() {
        return entries().map(entry -> (int) entry).sum();
    }

    /** Returns the highest number of a pack; 0 if there is none. */
    public int last() {
        return number(entries().max().orElse(0));
    }

    /** Returns a function for the size of each pack in a catalog with these runs. It gives -1 if the pack is missing. */
    IntUnaryOperator sizes(NavigableMap<Integer, String> runs) {
        long[] named = byRun.entrySet().stream()
                .flatMapToLong(run -> Arrays.stream(run.getValue()).filter(entry -> {
                    Map.Entry<Integer, String> writer = runs.floorEntry(number(entry));
                    return writer != null && writer.getValue().equals(run.getKey());
                }))
                .sorted()
                .toArray();
        return number -> size(named, number);
    }

    /** Leaves out the packs that a catalog names. */
    public void remove(Head catalog) {
        catalog.packs()
                .forEach((run, numbers) -> byRun.computeIfPresent(run, (same, entries) -> {
                    Set<Integer> named = new HashSet<>(Ints.asList(numbers));
                    long[] left = Arrays.stream(entries)
                            .filter(entry -> !named.contains(number(entry)))
                            .toArray();
                    return left.length == 0 ? null : left;
                }));
    }
}
