package io.tidemark.broker.sim;

/**
 * A kind of fault, with the sentence that stands for it in a {@link Schedule}. A {@link Strike} carries it out.
 *
 * <p>Keep the order of the kinds up to {@link #CUT_LOG}, and add none between them: the seeds without a schedule draw
 * from these, and another order would change all their runs.
 */
enum Fault {
    PROCESS_CRASH("broker {broker} is killed, and starts after {time}", 100, 5_000),
    POWER_LOSS("broker {broker} loses power for {time}", 100, 5_000),
    CRASH_IN_OPERATION("broker {broker} is killed or loses power in the middle of a disk operation"),
    STOP("broker {broker} stops in order, and starts after {time}", 100, 5_000),
    PAUSE("broker {broker} pauses for {time}", 50, 6_000),
    CUT("brokers {broker} and {other} cannot reach each other for {time}", 100, 8_000),
    ONE_WAY_CUT("broker {broker} cannot reach broker {other} for {time}", 100, 8_000),
    ISOLATION("broker {broker} is cut off from all other nodes for {time}", 100, 8_000),
    NO_CONTROLLERS("broker {broker} is cut off from the controllers for {time}", 100, 8_000),
    TROUBLED_LINK("the link of broker {broker} and node {other} loses and repeats messages for {time}", 500, 10_000),
    SLOW_LINK("the link of broker {broker} and node {other} is slow for {time}", 500, 10_000),
    FEED_LAG("broker {broker} gets its metadata late for {time}", 500, 8_000),
    QUORUM_LEADER("the controllers elect a leader"),
    QUORUM_OUTAGE("the controllers have no leader for {time}", 100, 5_000),
    GHOST_ENTRY("the active controller decides on an entry that its log never receives"),
    SLOW_APPLY("the controllers apply their entries slowly for {time}", 500, 8_000),
    MIN_ISR("the operator changes the min ISR of a topic"),
    PREFERRED_LEADER("the operator elects a preferred leader"),
    REASSIGNMENT("the operator reassigns a partition, or cancels that"),
    DISK_ERROR("a disk operation of broker {broker} fails, and the broker restarts after {time}", 500, 6_000),
    DISK_FULL("the disk of broker {broker} has no byte left, and the broker restarts after {time}", 200, 3_000),
    CLOCK_JUMP("the clock of one machine, with a controller and a broker, jumps by days or is set right"),
    DELETE_RECORDS("a client deletes records"),
    LEADER_FLAP("a leader loses a partition and gets it back, and learns of it late"),
    LATE_JOIN("the ISR change that adds a replica arrives long after it was refused"),
    BLACKOUT("all brokers lose power"),
    TOPIC_CHANGE("a client creates or deletes the second topic"),
    JOIN_OF_THE_GONE("a replica catches up, and is gone before the controllers learn of it"),
    LOST_TAIL("a leader takes records that no follower gets, and then loses power"),
    OLDER_COPY("the data of broker {broker} is copied, or replaced by its older copy"),
    CUT_LOG("a log of broker {broker} loses its end"),

    KILL_IN_OPERATION("broker {broker} is killed in the middle of a disk operation"),
    LOST_DISK("broker {broker} loses its only disk, and starts with an empty one after {time}", 100, 5_000),
    LOST_FILE("broker {broker} is killed and loses a file or a folder, and starts after {time}", 100, 5_000),
    LOST_SEGMENT("broker {broker} is killed and loses a {subject} segment, and starts after {time}", 100, 5_000),
    SLOW_MACHINE("broker {broker} is slow for {time}", 3_000, 8_000, Feature.SLOW_MACHINES),
    SNAPSHOT("a snapshot of the running broker {broker} is taken, and restored a little later", Feature.SNAPSHOTS),
    DISK_HANGS("a disk of broker {broker} hangs", Feature.DISKS),
    DISK_DIES("a disk of broker {broker} dies", Feature.DISKS),
    BROKEN_MOVE("broker {broker} fails between the two renames of a move to another disk", Feature.DISKS),
    STORE_OUTAGE("the store fails some or all brokers for {time}", 500, 6_000, Feature.TIER),
    MIRROR_CUT("the two clusters cannot reach each other for {time}", 300, 5_000, Feature.MIRROR),
    TRANSACTION_PLOT("the plot {subject} begins", Feature.TRANSACTIONS),
    TROUBLED_QUEUE_STATES(
            "the coordinator of the queues is slow and fails calls for {time}", 500, 6_000, Feature.QUEUES),
    WORKERS_AWAY("the workers of a queue are away for {time}", 500, 8_000, Feature.QUEUES),
    QUEUE_RESET("the operator stops the workers of a queue, and resets its offsets", Feature.QUEUES),

    DOWN_FOR_GOOD("broker {broker} is killed for good"),
    ISOLATED_FOR_GOOD("broker {broker} is cut off from all other nodes for good"),
    NO_CONTROLLERS_FOR_GOOD("broker {broker} is cut off from the controllers for good"),
    ONE_WAY_CUT_FOR_GOOD("broker {broker} cannot reach broker {other} for good"),
    POWER_OF_THE_ISR(
            "after {subject}, the ISR of that log loses power and its unsynced end, for up to {time}", 300, 3_000),
    CUT_COPIES(
            "after {subject}, all copies of that log are cut, and their brokers are down for up to {time}", 300, 3_000),
    LAGGARD_WINS("broker {broker} stops, and after {subject} the others go down and the operator elects it"),
    TWO_SNAPSHOTS(
            "after {subject}, two brokers of that log go back to snapshots, and the third is down for {time}",
            5_500,
            8_000,
            Feature.SNAPSHOTS),

    LATE_ISR_CHANGES("the next ISR changes of broker {broker} arrive {time} late", 1_000, 6_000),
    NO_BACKUPS("the operator begins no backup for {time}", 1_000, 10_000, Feature.BACKUPS),
    UNAWARE_LEADER(
            "broker {broker} loses the partitions that it leads, and gets no metadata for {time}",
            1_000,
            10_000,
            Feature.BACKUPS),
    LATE_COMPLETION("the operator switches, and the order that completes the switch arrives late", Feature.MIRROR),
    SHARED_EPOCH("the operator forces a switch, and the old source reaches the leader epoch of its twin", Feature.TWIN),

    SITE_KILLED("the site of broker {broker} is killed, and starts after {time}", 500, 8_000),
    SITE_POWER("the site of broker {broker} loses power for {time}", 100, 8_000),
    SITE_DESTROYED("the site of broker {broker} is destroyed with its disks, and is rebuilt after {time}", 100, 8_000),
    SITE_CUT("the site of broker {broker} is cut off from all other nodes for {time}", 500, 10_000),
    SITE_MUTE("the site of broker {broker} cannot reach the other brokers for {time}", 500, 10_000),
    HIGHER_MIN_ISR("the operator raises the min ISR for {time}", 200, 4_000),
    RACK_CHANGE("broker {broker} is killed, and starts in another rack after {time}", 100, 3_000),
    SITE_DESTROYED_FOR_GOOD("the site of broker {broker} is destroyed with its disks for good");

    final String sentence;

    /** How long the fault lasts at least and at most; 0 if it has no duration. */
    final int shortestMs;

    final int longestMs;

    /** The feature without which this fault cannot happen; null if there is none. */
    final Feature needs;

    Fault(String sentence) {
        this(sentence, 0, 0, null);
    }

    Fault(String sentence, Feature needs) {
        this(sentence, 0, 0, needs);
    }

    Fault(String sentence, int shortestMs, int longestMs) {
        this(sentence, shortestMs, longestMs, null);
    }

    Fault(String sentence, int shortestMs, int longestMs, Feature needs) {
        this.sentence = sentence;
        this.shortestMs = shortestMs;
        this.longestMs = longestMs;
        this.needs = needs;
    }

    /** True if the fault takes unsynced data from its broker. */
    boolean losesPower() {
        return this == POWER_LOSS || this == CRASH_IN_OPERATION || this == SITE_POWER;
    }

    /** True if the fault may take synced data from its broker too, or make the broker doubt that data. */
    boolean losesFiles() {
        return switch (this) {
            case DISK_ERROR, DISK_FULL, OLDER_COPY, CUT_LOG, LOST_DISK, LOST_FILE, LOST_SEGMENT -> true;
            case SNAPSHOT, DISK_HANGS, DISK_DIES, BROKEN_MOVE, SITE_DESTROYED -> true;
            default -> false;
        };
    }

    /** True if the fault takes the committed end of a log, as a {@link LossPlot}. */
    boolean losesRecords() {
        return compareTo(POWER_OF_THE_ISR) >= 0 && compareTo(TWO_SNAPSHOTS) <= 0;
    }

    /** True if only the mode {@link Schedule.Mode#SITES} has the fault. */
    boolean isOfSites() {
        return compareTo(SITE_KILLED) >= 0;
    }

    /** True if no seed draws the fault, so that only a schedule written by hand has it. */
    boolean isOnlyByHand() {
        return switch (this) {
            case LATE_ISR_CHANGES, NO_BACKUPS, UNAWARE_LEADER, LATE_COMPLETION, SHARED_EPOCH -> true;
            default -> false;
        };
    }

    /** True if the fault outlasts the final repair, until the other brokers have shown their {@link Progress}. */
    boolean staysForGood() {
        return sentence.endsWith(" for good");
    }
}
