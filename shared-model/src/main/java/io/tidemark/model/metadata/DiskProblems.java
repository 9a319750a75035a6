package io.tidemark.model.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Puts the offline disks of one broker into sentences, with their remedies. None begins with the name of a partition,
 * because safe-to-stop would take that for a replica that is out of service.
 */
public record DiskProblems(ClusterImage image, int broker) {
    private static final int EXAMPLES = 3;

    /** A sentence for each offline disk. They name no topic. */
    public List<String> ofDisks() {
        return offline()
                .map(disk -> "the data directory " + disk.name() + " is offline. " + remedy(disk.name()))
                .toList();
    }

    public String remedy(String path) {
        return "When its disk works again, run " + order("online", path)
                + "; for a new disk see docs/operating/disks.md";
    }

    /**
     * Words an entry of {@code log.dirs} that its broker cannot use.
     *
     * @param cause may end in a semicolon and advice
     * @param paths all entries
     */
    public String ofPath(String path, String cause, List<String> paths) {
        BrokerDisks disks = image.disks().of(broker);
        // An offline disk whose path is in no entry may be mounted at any of them.
        boolean awaited = disks == null
                || disks.disks().stream()
                        .anyMatch(disk -> disk.path().equals(path) || !disk.online() && !paths.contains(disk.path()));
        return "the data directory " + path + " is offline: "
                + (awaited
                        ? cause + ". " + remedy(path)
                        : cause.replaceFirst(";.*", "")
                                + ". It was forgotten or never used, so no replica waits for it. Mount a new disk and run "
                                + order("format", path) + ", or take the path out of log.dirs and restart the broker");
    }

    /** Names the replicas that do not return by themselves (D8). */
    public List<String> ofReplicas() {
        List<String> lines = new ArrayList<>();
        offline().forEach(disk -> {
            List<String> last = partitions(disk, false);
            if (!last.isEmpty()) {
                lines.add("the offline directory " + disk.name() + " may have the last copy of " + some(last)
                        + ". Bring it back if you can; " + order("forget", disk.name()) + " gives up its records");
            }
            List<String> waiting = disk.status() == DiskState.Status.GIVEN_UP ? partitions(disk, true) : List.of();
            if (!waiting.isEmpty()) {
                lines.add("not rebuilt since " + disk.name() + " was given up: " + some(waiting) + ". " + obstacle());
            }
        });
        return lines;
    }

    private String obstacle() {
        return image.disks().isCordoned(broker)
                ? "All other disks of the broker are cordoned or offline: change cordoned.log.dirs, or replace the disk"
                : "A rebuild fills the other disks to 85 % at most: if this lasts, free space or replace the disk";
    }

    private String order(String verb, String path) {
        return "'tidemark disk " + verb + " " + broker + " " + path + "'";
    }

    private Stream<DiskState> offline() {
        BrokerDisks disks = image.disks().of(broker);
        return disks == null ? Stream.empty() : disks.disks().stream().filter(disk -> !disk.online());
    }

    /** Omits deleted topics. */
    private List<String> partitions(DiskState disk, boolean led) {
        BrokerDisks disks = image.disks().of(broker);
        return image.partitionsOf(broker).stream()
                .filter(id -> disk.equals(disks.offlineDisk(id)) && image.topic(id.topicId()) != null)
                .filter(id -> image.partition(id).hasLeader() == led)
                .map(id -> image.topic(id.topicId()).name() + "-" + id.partition())
                .sorted()
                .toList();
    }

    private static String some(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(EXAMPLES, names.size())))
                + (names.size() > EXAMPLES ? " and " + (names.size() - EXAMPLES) + " more" : "");
    }
}
