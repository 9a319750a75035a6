package io.tidemark.drill.plan;

import java.util.Optional;

/** What a drill counts or measures, with the range expected if the drill's file does not set one. */
public enum Measure {
    LOST("lost", Bound.exactly(0), "acknowledged with acks=all, but missing in the log"),
    WRONG_OFFSET("wrong-offset", Bound.exactly(0), "acknowledged with acks=all, but at another offset in the log"),
    DUPLICATED("duplicated", Bound.exactly(0), "records of idempotent producers that are in the log more than once"),
    REORDERED("reordered", Bound.exactly(0), "records of idempotent producers that follow one that was sent later"),
    VANISHED("vanished", Bound.exactly(0), "records that a consumer has read and that are no longer in the log"),
    UNSEEN("unseen", Bound.exactly(0), "records in the log that a consumer or group never received"),
    ACKS_ONE_LOST("acks-one-lost", Bound.ANY, "acknowledged with acks=1, but missing: acks=1 allows that"),
    REPEATED("repeated", Bound.ANY, "records of other producers that are in the log more than once: retries do that"),
    DIED("died", Bound.exactly(0), "nodes whose process ended without being told to"),
    GIVEN_UP("given-up", Bound.ANY, "records whose producer got an error"),
    REPLICAS_DIFFER("replicas-differ", Bound.exactly(0), "replicas that differ below the high watermark"),
    METADATA_DIFFERS("metadata-differs", Bound.exactly(0), "1 unless the controllers' logs are intact and agree"),
    UNEXPLAINED("unexplained", Bound.exactly(0), "changes of leader or ISR that no fault explains"),
    CHANGES("changes", Bound.ANY, "changes of leader or ISR since the topics were created"),
    TAKE_OVERS("take-overs", Bound.ANY, "elections of an active controller since the topics were created"),
    UNAVAILABLE_MS("unavailable-ms", Bound.ANY, "longest time from one ack to the next (acks=all) in a partition"),
    SLOWEST_ACK_MS("slowest-ack-ms", Bound.ANY, "longest wait of a record for its ack (acks=all) during the faults"),
    P99_BEFORE_US("p99-before-us", Bound.ANY, "p99 of that wait in the ten seconds before the first fault"),
    P99_US("p99-us", Bound.ANY, "p99 of that wait during the faults, without their first second"),
    P99_LATE_US("p99-late-us", Bound.ANY, "p99 of that wait in the second half of the time of the faults"),
    FULL_ISR_MS("full-isr-ms", Bound.ANY, "time from the last repair until all replicas were in sync"),
    LOST_IN_CUT(
            "lost-in-cut", Bound.ANY, "acknowledged shortly before a cut of power, and missing: may-lose allows that"),
    OLDEST_LOST_MS("oldest-lost-ms", Bound.ANY, "longest time from the ack of a missing record to the cut of power"),
    LOSS_NOTICES("loss-notices", Bound.ANY, "notices of health that records of the drill's topics may be missing"),
    LOST_UNNAMED("lost-unnamed", Bound.ANY, "missing records (acks=all) whose offsets no such notice covers"),
    UNCLEAN_ELECTIONS("unclean-elections", Bound.ANY, "unclean elections of any partition, also of internal topics"),
    HEALTH_LINES("health-lines", Bound.ANY, "problems and warnings that health still names after the faults"),
    COMMITTED("committed", new Bound(1, Long.MAX_VALUE), "transactions that processors committed"),
    ABORTED("aborted", Bound.ANY, "transactions that processors aborted, or left open when they crashed"),
    TORN("torn", Bound.exactly(0), "transactions of which read_committed delivered some results but not all"),
    RESULTS_MISSING("results-missing", Bound.exactly(0), "results that read_committed never delivered"),
    RESULTS_DUPLICATED("results-duplicated", Bound.exactly(0), "further results for the same input in a topic"),
    ABORTED_READ("aborted-read", Bound.exactly(0), "results of aborted transactions that read_committed delivered"),
    HANGING("hanging", Bound.exactly(0), "partitions and coordinators with a transaction that is open in the end"),
    PROCESSOR_ERRORS("processor-errors", Bound.ANY, "errors after which a processor had to replace its producer"),
    EXCUSED(
            "excused",
            Bound.ANY,
            "transactions that may be incomplete, because they ran shortly before a cut of power"),
    DELETED_RETURNED("deleted-returned", Bound.exactly(0), "deleted keys of tables that a reader got with a value"),
    ABORTED_RETURNED("aborted-returned", Bound.exactly(0), "aborted records of tables that read_committed delivered"),
    KEYS_LOST("keys-lost", Bound.exactly(0), "keys of tables that a reader did not get with their last value"),
    TOMBSTONES_LEFT("tombstones-left", Bound.exactly(0), "tombstones that tables still have a minute after the faults"),
    JOBS_LOST("jobs-lost", Bound.exactly(0), "unacknowledged records of queues that their group never got again"),
    COMMITS_LOST(
            "commits-lost",
            Bound.exactly(0),
            "confirmed offsets of groups and acknowledgements of queues that were lost"),
    LEADER_MOVE_MS("leader-move-ms", Bound.ANY, "longest time from the fault of a disk to a partition's new leader"),
    MOVE_PAUSE_MS("move-pause-ms", Bound.ANY, "longest pause of a partition for a move between disks"),
    DISK_GAP("disk-gap", Bound.ANY, "percentage points between a broker's fullest and emptiest disk in the end"),
    SITE_RESUME_MS("site-resume-ms", Bound.ANY, "longest time from the loss of a rack until the others accept writes"),
    FORECAST_MISSED("forecast-missed", Bound.ANY, "losses of a rack that went otherwise than cluster racks had said"),
    DISTANCE_PERCENT(
            "distance-percent",
            Bound.ANY,
            "median wait for an ack, slowest less fastest partition, in percent of the round trip"),
    CUT_HOLD_MS("cut-hold-ms", Bound.ANY, "longest time for which the cut of a backup has held commits"),
    RESTORED("restored", Bound.ANY, "records that a new cluster has got from the last backup"),
    SWITCH_MS("switch-ms", Bound.ANY, "longest time for which an undisturbed switch has refused writes"),
    COPY_PAUSE_MS("copy-pause-ms", Bound.ANY, "longest time for which a copy stood still while its link was whole"),
    RESETS("resets", Bound.ANY, "times that a consumer or group began a partition anew"),
    SET_ASIDE("set-aside", Bound.ANY, "records that the source has set aside when it rejoined"),
    UNSAVED("unsaved", Bound.ANY, "lost records that were not set aside, and records set aside that were not lost"),
    USUAL_P99_US("usual-p99-us", Bound.ANY, "p99 of the wait for an ack in the ten seconds before the store's outage"),
    OUTAGE_P99_PERCENT("outage-p99-percent", Bound.ANY, "p99 during that outage, in percent of the usual one"),
    RESUME_MS("resume-ms", Bound.ANY, "time from the store's return until each leading broker had committed an upload"),
    CATCH_UP_MS("catch-up-ms", Bound.ANY, "time from the store's return until it had all records that were waiting"),
    GARBAGE("garbage", Bound.ANY, "files in the store that no partition needs, after the sweeps"),
    FIRST_RECORD_MS("first-record-ms", Bound.ANY, "wait of a consumer for its first cold record"),
    COLD_MB_PER_S("cold-mb-per-s", Bound.ANY, "speed at which it has read one partition from the store"),
    LOCAL_MB_PER_S("local-mb-per-s", Bound.ANY, "speed of the same read from the broker's disk"),
    GETS_PER_GIB("gets-per-gib", Bound.ANY, "GET requests for that read"),
    PUTS_PER_GIB("puts-per-gib", Bound.ANY, "PUT requests for the upload of that partition"),
    CPU_MS_PER_GB("cpu-ms-per-gb", Bound.ANY, "CPU time of all brokers during that upload");

    private final String key;
    private final Bound usual;
    private final String meaning;

    Measure(String key, Bound usual, String meaning) {
        this.key = key;
        this.usual = usual;
        this.meaning = meaning;
    }

    /** Returns the name used in drill files and reports. */
    public String key() {
        return key;
    }

    /** Returns the expected range for drills that do not set one. */
    public Bound usual() {
        return usual;
    }

    /** Returns a description for people. */
    public String meaning() {
        return meaning;
    }

    /** True if each partition has a value of its own. */
    boolean isByPartition() {
        return switch (this) {
            case DIED,
                    REPLICAS_DIFFER,
                    METADATA_DIFFERS,
                    TAKE_OVERS,
                    SLOWEST_ACK_MS,
                    P99_BEFORE_US,
                    P99_US,
                    P99_LATE_US -> false;
            default -> !isOfFurtherClients() && !isOnRequest();
        };
    }

    /** True if only drills with processors, tables, queues or checked commits take this measure. */
    public boolean isOfFurtherClients() {
        return isOfTransactions() || isOfTables() || this == JOBS_LOST || this == COMMITS_LOST;
    }

    /** True if the measure needs a broker with several disks, and is reported only if the file expects it. */
    boolean isOfDisks() {
        return this == LEADER_MOVE_MS || this == MOVE_PAUSE_MS || this == DISK_GAP;
    }

    /** True if the measure needs disks, racks, backups, health, a source or a tier, and is reported only on request. */
    boolean isOnRequest() {
        return switch (this) {
            case CUT_HOLD_MS, RESTORED, LOSS_NOTICES, LOST_UNNAMED, UNCLEAN_ELECTIONS, HEALTH_LINES -> true;
            case SITE_RESUME_MS, FORECAST_MISSED, DISTANCE_PERCENT -> true;
            case SWITCH_MS, COPY_PAUSE_MS, RESETS, SET_ASIDE, UNSAVED -> true;
            case USUAL_P99_US, OUTAGE_P99_PERCENT, RESUME_MS, CATCH_UP_MS, GARBAGE -> true;
            case FIRST_RECORD_MS, COLD_MB_PER_S, LOCAL_MB_PER_S, GETS_PER_GIB, PUTS_PER_GIB, CPU_MS_PER_GB -> true;
            default -> isOfDisks();
        };
    }

    /** True if only drills whose cuts of power may lose records take this measure. */
    public boolean isOfAllowedLoss() {
        return this == LOST_IN_CUT || this == OLDEST_LOST_MS || this == EXCUSED;
    }

    /** True if the measure needs the metadata log or a command of Tidemark, so that a run on Kafka lacks it. */
    boolean isOfTidemark() {
        return switch (this) {
            case METADATA_DIFFERS, TAKE_OVERS, SITE_RESUME_MS, FORECAST_MISSED, UNCLEAN_ELECTIONS, HEALTH_LINES -> true;
            default -> false;
        };
    }

    /** True if only drills with tables take this measure. */
    public boolean isOfTables() {
        return switch (this) {
            case DELETED_RETURNED, ABORTED_RETURNED, KEYS_LOST, TOMBSTONES_LEFT -> true;
            default -> false;
        };
    }

    /** True if only drills with processors take this measure. */
    public boolean isOfTransactions() {
        return switch (this) {
            case COMMITTED, ABORTED, TORN, HANGING, PROCESSOR_ERRORS, EXCUSED -> true;
            case RESULTS_MISSING, RESULTS_DUPLICATED, ABORTED_READ -> true;
            default -> false;
        };
    }

    static Optional<Measure> of(String key) {
        for (Measure measure : values()) {
            if (measure.key.equals(key)) {
                return Optional.of(measure);
            }
        }
        return Optional.empty();
    }
}
