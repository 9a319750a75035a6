package io.tidemark.model.metadata;

import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An operator's order to the replicas of one partition: search the whole log for damage and repair it, or give up
 * records that no replica has (G3.9). It is a value in the default configuration of the cluster while it is carried out.
 * So the metadata log records its author and its reason, and nodes of every metadata level can read the entry.
 *
 * @param number the wall clock of its author, ms, which distinguishes it from earlier orders
 * @param skip the offsets to give up; null for a search
 */
public record RepairOrder(long number, OffsetRange skip, String reason) {
    /** The id of the partition follows this in the key. */
    public static final String PREFIX = "log.repair.";

    private static final long VALID_MS = 600_000;
    private static final Pattern VALUE =
            Pattern.compile("(\\d{1,18}) (?:check|skip (\\d{1,18})-(\\d{1,18}): (.+))", Pattern.DOTALL);

    public static String key(PartitionId partition) {
        return PREFIX + partition;
    }

    /** False for an order that an interrupted command has left behind. */
    public boolean isCurrent(long wallMs) {
        return wallMs - number < VALID_MS;
    }

    /** Returns the value for the configuration. */
    public String value() {
        return number + (skip == null ? " check" : " skip " + skip.from() + "-" + (skip.to() - 1) + ": " + reason);
    }

    /** Returns nothing if the value is null or no order. */
    public static Optional<RepairOrder> parse(String value) {
        Matcher parts = VALUE.matcher(value == null ? "" : value);
        if (!parts.matches()) {
            return Optional.empty();
        }
        long number = Long.parseLong(parts.group(1));
        if (parts.group(2) == null) {
            return Optional.of(new RepairOrder(number, null, ""));
        }
        long first = Long.parseLong(parts.group(2));
        long last = Long.parseLong(parts.group(3));
        return first > last
                ? Optional.empty()
                : Optional.of(new RepairOrder(number, new OffsetRange(first, last + 1), parts.group(4)));
    }

    /** Describes the order as something that its author did. */
    public String words(String partition) {
        return skip == null
                ? "asked for a check and repair of " + partition
                : "gave up the damaged " + skip + " of " + partition + ": " + reason;
    }
}
