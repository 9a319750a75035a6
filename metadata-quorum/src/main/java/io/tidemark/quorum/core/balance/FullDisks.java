package io.tidemark.quorum.core.balance;

import java.util.Set;

/**
 * The places that new partitions avoid, by the brokers' last reports (R7.112, D4).
 *
 * @param crowded the brokers whose disks are more than 80 % full, and those of {@code refusing}
 * @param refusing the brokers on which a new partition would refuse records, because no directory for it has its reserve
 * @param directories the ids of the directories that lack their reserve
 */
public record FullDisks(Set<Integer> crowded, Set<Integer> refusing, Set<String> directories) {
    public static final FullDisks NONE = new FullDisks(Set.of(), Set.of(), Set.of());
}
