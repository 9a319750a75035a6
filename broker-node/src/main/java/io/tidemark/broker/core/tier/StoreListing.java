package io.tidemark.broker.core.tier;

import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The files that the store has listed in the folder of a partition, after this pointer was committed. A sweep finds the
 * dead and the missing files with it.
 */
public record StoreListing(TierPointer pointer, List<File> files) {

    /**
     * One file of the listing.
     *
     * @param commit the number of the commit for which it was written
     */
    public record File(String name, long commit, boolean manifest, long bytes) {}

    /** Returns the evidence that the pointer is older than the store, as after a restore of the controllers (H15). */
    public Optional<String> contradiction() {
        if (!pointer.manifest().isEmpty() && files.stream().noneMatch(file -> file.name.equals(pointer.manifest()))) {
            return Optional.of("the store lacks the file " + pointer.manifest());
        }
        return files.stream()
                .filter(file -> file.manifest && file.commit > pointer.number() + 1)
                .map(File::commit)
                .max(Long::compare)
                .map(commit -> "the store has a manifest of commit " + commit + ", but the metadata is at commit "
                        + pointer.number());
    }

    /**
     * Returns the files that no later commit can name (H12).
     *
     * @param live the files that the pointer leads to
     */
    public List<File> dead(Set<String> live) {
        return files.stream()
                .filter(file -> file.commit <= pointer.number() && !live.contains(file.name))
                .toList();
    }

    /** True if an unfinished round has left files, which only the next commit makes dead. */
    public boolean hasUndecided() {
        return files.stream().anyMatch(file -> file.commit == pointer.number() + 1);
    }

    /**
     * Returns the sorted names of the files that are missing or have another size.
     *
     * @param live the sizes of the files that the pointer leads to
     */
    public List<String> missing(Map<String, Long> live) {
        Map<String, Long> left = new TreeMap<>(live);
        files.forEach(file -> left.remove(file.name, file.bytes));
        return List.copyOf(left.keySet());
    }
}
