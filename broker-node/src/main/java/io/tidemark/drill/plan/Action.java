package io.tidemark.drill.plan;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The actions of drill steps, with the arguments that each takes besides at, after, do, node and as. */
public enum Action {
    KILL("kill", Nodes.NEEDED, "kill -9"),
    STOP("stop", Nodes.NEEDED, "SIGTERM: a clean shutdown"),
    CUT_POWER("cut-power", Nodes.NEEDED, "silences the node, and drops its unsynced data", "may-lose?"),
    PAUSE("pause", Nodes.NEEDED, "SIGSTOP"),
    RESUME("resume", Nodes.NEEDED, "SIGCONT"),
    START("start", Nodes.NEEDED, "starts a stopped node and waits until it is ready"),
    RESTART("restart", Nodes.NEEDED, "kill -9, then an immediate start"),
    ROLL("roll", Nodes.NEEDED, "one after the other: SIGTERM, start, wait until all replicas are in sync"),
    WIPE("wipe", Nodes.NEEDED, "gives a stopped node an empty disk"),
    DELETE_FILE("delete-file", Nodes.NEEDED, "of a node that is stopped", "file"),
    CORRUPT_FILE("corrupt-file", Nodes.NEEDED, "of a node that is stopped: its first bytes are overwritten", "file"),
    ROT("rot", Nodes.NEEDED, "flips bits in old segments, then reads the records as a consumer", "partition"),
    FILL_DISK("fill-disk", Nodes.NEEDED, "fills the node's disk; cluster.disks must give the node a small one"),
    FREE_DISK("free-disk", Nodes.NEEDED, "deletes what filled the disk"),
    UNPLUG(
            "unplug",
            Nodes.NEEDED,
            "cuts a node from everything, the controllers, brokers and clients, the other brokers, or a rack",
            "from"),
    CUT(
            "cut",
            Nodes.NEEDED,
            "unplug in one direction: packets to the node (in) or from it (out) are lost",
            "from",
            "way"),
    IMPAIR("impair", Nodes.NEEDED, "delays packets on a cable, and loses some", "from", "delay?", "loss?", "way?"),
    PLUG("plug", Nodes.NEEDED, "undoes unplug, cut and impair"),
    SLOW_DISK("slow-disk", Nodes.NEEDED, "makes each write and sync slower", "delay"),
    RESTORE_DISK("restore-disk", Nodes.NEEDED, "undoes slow-disk"),
    FAIL_DISK("fail-disk", Nodes.NEEDED, "every call to one of several disks ends with an I/O error", "disk"),
    HANG_DISK("hang-disk", Nodes.NEEDED, "the syncs of one of several disks hang", "disk"),
    FREEZE_DISK("freeze-disk", Nodes.NEEDED, "all writes and syncs of one of several disks hang", "disk"),
    RETURN_DISK(
            "return-disk", Nodes.NEEDED, "undoes fail-disk, hang-disk and freeze-disk, and brings the disks online"),
    CROWD_DISK("crowd-disk", Nodes.NEEDED, "another program fills one of several small disks", "disk", "percent"),
    MOVE_LOGS("move-logs", Nodes.NEEDED, "begins to move a broker's logs to one of its disks", "disk", "topic?"),
    JUMP_CLOCK("jump-clock", Nodes.NEEDED, "makes the node's wall clock jump", "by"),
    RESTORE_CLOCK("restore-clock", Nodes.NEEDED, "corrects the node's wall clock, which is another jump"),
    EXPIRE_CERTIFICATE("expire-certificate", Nodes.NEEDED, "restarts the node with a certificate that expires soon"),
    RENEW_CERTIFICATE("renew-certificate", Nodes.NEEDED, "undoes expire-certificate, without a restart"),
    ROTATE_CERTIFICATES("rotate-certificates", Nodes.NONE, "renews the certificates of all nodes again and again"),
    CHANGE_ACLS("change-acls", Nodes.NONE, "lets a guest read a topic and forbids it, again and again", "topic"),
    ACTIVATE("activate", Nodes.NEEDED, "makes a controller the active one"),
    CONFIGURE("configure", Nodes.NONE, "changes a topic's configuration", "topic", "set"),
    REASSIGN("reassign", Nodes.NONE, "moves a partition to other replicas", "partition", "to"),
    ELECT("elect", Nodes.NONE, "starts an election, preferred or unclean", "partition", "type"),
    JOIN("join", Nodes.NEEDED, "starts a broker that the cluster lacks until this step"),
    BALLAST("ballast", Nodes.NONE, "fills a further topic, so that moves have something to copy", "mb", "partitions?"),
    BALANCE("balance", Nodes.NONE, "unpins all partitions, and lets the balancer act until it is done"),
    DELETE_TOPIC("delete-topic", Nodes.NONE, "deletes a topic", "topic"),
    RESTORE_TOPIC("restore-topic", Nodes.NONE, "restores it", "topic"),
    BACK_UP("back-up", Nodes.NONE, "starts repeated backups unless they run, and waits for the next whole one"),
    KILL_BACKUP("kill-backup", Nodes.NONE, "kill -9 of the tool that takes the backups, then an immediate start"),
    REPLACE_BALLAST("replace-ballast", Nodes.NONE, "restores the ballast from the last backup, in place of itself"),
    START_MIRROR("start-mirror", Nodes.NONE, "mirrors the source, and waits until the copy has caught up"),
    VERIFY_MIRROR("verify-mirror", Nodes.NONE, "compares both clusters"),
    CUT_LINK("cut-link", Nodes.NONE, "the source becomes silent for the mirror, but not for the clients", "for?"),
    SWITCH("switch", Nodes.NONE, "a planned switch; the clients' addresses follow", "producers?", "kill-at?"),
    KILL_SOURCE("kill-source", Nodes.NONE, "kill -9 of all nodes of the source"),
    FORCE_SWITCH("force-switch", Nodes.NONE, "a switch without the source; the clients' addresses follow"),
    REJOIN("rejoin", Nodes.NONE, "starts the killed source, and makes it a mirror of the other cluster"),
    FAIL_STORE("fail-store", Nodes.NONE, "every request to the tier's store loses its connection"),
    HANG_STORE("hang-store", Nodes.NONE, "the store takes requests, and never answers them"),
    HOLD_UPLOAD("hold-upload", Nodes.NONE, "waits for an upload, and holds its last request", "partition"),
    RETURN_STORE("return-store", Nodes.NONE, "undoes fail-store, hang-store and hold-upload"),
    READ_COLD("read-cold", Nodes.NONE, "fills and uploads a further topic, and reads it back", "mb", "delay?"),
    HOLD_TRANSACTION("hold-transaction", Nodes.NONE, "a processor leaves its next transaction open", "processor"),
    COMMIT_TRANSACTION("commit-transaction", Nodes.NONE, "it commits the held transaction, and waits", "processor"),
    ABORT_TRANSACTION("abort-transaction", Nodes.NONE, "it aborts the held transaction, and waits", "processor"),
    CRASH_PROCESSOR("crash-processor", Nodes.NONE, "it vanishes, and a new incarnation takes over", "processor"),
    FILL_TABLE("fill-table", Nodes.NONE, "writes the keys of a table, and leaves a transaction open", "table"),
    ERASE_TABLE("erase-table", Nodes.NONE, "deletes half of its keys, aborts, and commits another one", "table"),
    READ_TABLE("read-table", Nodes.NONE, "lets its first replica lead, and reads it", "table"),
    KILL_APP("kill-app", Nodes.NONE, "kill -9 of the application's programs, or of one", "app?"),
    STOP_APP("stop-app", Nodes.NONE, "SIGTERM, and waits for their end", "app?"),
    START_APP("start-app", Nodes.NONE, "starts those that do not run", "app?"),
    RESTART_APP("restart-app", Nodes.NONE, "kill -9, then an immediate start", "app?"),
    PAUSE_APP("pause-app", Nodes.NONE, "SIGSTOP", "app?"),
    RESUME_APP("resume-app", Nodes.NONE, "SIGCONT", "app?"),
    RUN("run", Nodes.NONE, "runs a command, and waits for its end", "command", "within?"),
    NOTE("note", Nodes.NEEDED, "only gives nodes a name, with as"),
    AWAIT("await", Nodes.NONE, "waits for a condition", "until", "partition?", "size?", "cause?", "within?");

    private final String key;
    private final Nodes nodes;
    private final String meaning;
    private final List<String> arguments;

    Action(String key, Nodes nodes, String meaning, String... arguments) {
        this.key = key;
        this.nodes = nodes;
        this.meaning = meaning;
        this.arguments = List.of(arguments);
    }

    /** Whether the action applies to nodes. */
    enum Nodes {
        NEEDED,
        NONE
    }

    /** Returns the name used in drill files. */
    public String key() {
        return key;
    }

    /** Returns a description for people. */
    public String meaning() {
        return meaning;
    }

    /** True if the action stops nodes from doing useful work, whatever its arguments. */
    boolean harms() {
        return switch (this) {
            case KILL, STOP, CUT_POWER, PAUSE, RESTART, ROLL, FILL_DISK, UNPLUG, CUT, EXPIRE_CERTIFICATE -> true;
            case FAIL_DISK, HANG_DISK, FREEZE_DISK -> true;
            default -> false;
        };
    }

    /** True if the effect lasts until another step undoes it. */
    public boolean lasts() {
        return switch (this) {
            case KILL, STOP, PAUSE, FILL_DISK, UNPLUG, CUT, IMPAIR, SLOW_DISK, JUMP_CLOCK, WIPE -> true;
            case CUT_POWER, EXPIRE_CERTIFICATE, FAIL_DISK, HANG_DISK, FREEZE_DISK -> true;
            default -> false;
        };
    }

    /** Returns the action that ends this one; empty if there is none. */
    public Optional<Action> remedy() {
        return Optional.ofNullable(
                switch (this) {
                    case KILL, STOP, CUT_POWER -> START;
                    case PAUSE -> RESUME;
                    case KILL_APP, STOP_APP -> START_APP;
                    case PAUSE_APP -> RESUME_APP;
                    case FILL_DISK -> FREE_DISK;
                    case UNPLUG, CUT, IMPAIR -> PLUG;
                    case SLOW_DISK -> RESTORE_DISK;
                    case FAIL_DISK, HANG_DISK, FREEZE_DISK -> RETURN_DISK;
                    case JUMP_CLOCK -> RESTORE_CLOCK;
                    case EXPIRE_CERTIFICATE -> RENEW_CERTIFICATE;
                    default -> null;
                });
    }

    /** True if the action only undoes others and is no fault itself. */
    public boolean undoes() {
        return switch (this) {
            case START, RESUME, PLUG, FREE_DISK, RESTORE_DISK, RETURN_DISK, RESTORE_CLOCK, RENEW_CERTIFICATE -> true;
            default -> false;
        };
    }

    /** True if the action can explain a change of leader or ISR. A clock jump, a flipped bit or a move must not. */
    public boolean accounts() {
        return this != JUMP_CLOCK && this != ROT && this != MOVE_LOGS && this != CROWD_DISK;
    }

    /** True if the action deletes or damages data that a node has stored. */
    public boolean destroys() {
        return this == WIPE || this == DELETE_FILE || this == CORRUPT_FILE;
    }

    /** True if the action takes one of a broker's several disks away. */
    public boolean breaksDisk() {
        return this == FAIL_DISK || this == HANG_DISK || this == FREEZE_DISK;
    }

    /** True if the action only sets the scene, and is no fault. */
    public boolean prepares() {
        return this == NOTE || this == JOIN || this == BALLAST || this == ACTIVATE;
    }

    /** True if the action belongs to the balancer or to undo, and so to a cluster of Tidemark that the drill has started. */
    public boolean tends() {
        return this == JOIN || this == BALLAST || this == BALANCE || this == DELETE_TOPIC || this == RESTORE_TOPIC;
    }

    /** True if the action changes certificates or ACLs. */
    boolean needsSecurity() {
        return changesCertificates() || this == CHANGE_ACLS;
    }

    boolean changesCertificates() {
        return this == EXPIRE_CERTIFICATE || this == RENEW_CERTIFICATE || this == ROTATE_CERTIFICATES;
    }

    /** True if the action applies to a client of the drill and leaves the cluster alone. */
    public boolean isForProcessor() {
        return arguments.contains("processor");
    }

    /** True if the action runs {@code tidemark backup}. It is no fault, and so explains no change of an ISR. */
    public boolean isForBackup() {
        return this == BACK_UP || this == KILL_BACKUP || this == REPLACE_BALLAST;
    }

    /** True if the action needs a source. It explains no change of an ISR. */
    public boolean isForMirror() {
        return switch (this) {
            case START_MIRROR, VERIFY_MIRROR, CUT_LINK, SWITCH, KILL_SOURCE, FORCE_SWITCH, REJOIN -> true;
            default -> false;
        };
    }

    /** True if the action needs an application, and leaves the cluster alone. */
    public boolean isForApplication() {
        return this == RUN || arguments.contains("app?");
    }

    public boolean isForTable() {
        return arguments.contains("table");
    }

    boolean takesNodes() {
        return nodes == Nodes.NEEDED;
    }

    Set<String> required() {
        Set<String> names = new TreeSet<>();
        arguments.stream().filter(name -> !name.endsWith("?")).forEach(names::add);
        return names;
    }

    Set<String> allowed() {
        Set<String> names = new TreeSet<>();
        arguments.forEach(name -> names.add(name.replace("?", "")));
        remedy().ifPresent(remedy -> names.add("for"));
        return names;
    }

    static Optional<Action> of(String key) {
        return Arrays.stream(values()).filter(action -> action.key.equals(key)).findFirst();
    }
}
