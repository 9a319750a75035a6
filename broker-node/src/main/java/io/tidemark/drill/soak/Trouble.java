package io.tidemark.drill.soak;

import java.util.Locale;

/** The faults and operations of a soak. */
public enum Trouble {
    KILL_BROKER(Victim.MORTAL_BROKER),
    CUT_POWER_OF_BROKER(Victim.POWERLESS_BROKER),
    PAUSE_BROKER(Victim.SILENT_BROKER),
    CUT_BROKER(Victim.SILENT_BROKER),
    CUT_BROKER_FROM_CONTROLLERS(Victim.SILENT_BROKER),
    CUT_BROKER_FROM_BROKERS(Victim.SILENT_BROKER),
    KILL_CONTROLLER(Victim.MORTAL_CONTROLLER),
    CUT_POWER_OF_CONTROLLER(Victim.MORTAL_CONTROLLER),
    PAUSE_CONTROLLER(Victim.CONTROLLER),
    CUT_CONTROLLER(Victim.CONTROLLER),
    REPLACE_CONTROLLER(Victim.MORTAL_CONTROLLER),
    FAIL_DISK(Victim.DISK),
    FREEZE_DISK(Victim.DISK),
    REPLACE_DISK(Victim.DISK),
    FILL_DISK(Victim.DISK),
    MOVE_LOGS(Victim.DISK),
    FAIL_STORE(Victim.NONE),
    HANG_STORE(Victim.NONE),
    ROLL(Victim.NONE),
    RENEW_CERTIFICATES(Victim.NONE),
    KILL_BACKUP(Victim.NONE),

    /** These four go on beside the storms, one after the other. */
    ADD_BROKER(null),
    ADD_CONTROLLER(null),
    REMOVE_CONTROLLER(null),
    RETIRE_BROKER(null),

    /** It restarts the witnesses, so it comes only after their last sample. */
    CUT_ALL_POWER(null);

    /** The nodes among which a storm chooses. */
    enum Victim {
        NONE,
        /** Any broker but the witness. */
        MORTAL_BROKER,
        /** A broker without a trouble of its disks. One that cannot report a failed disk may shut down. */
        SILENT_BROKER,
        /** Any broker but the witness, without a trouble of its disks. */
        POWERLESS_BROKER,
        /** A broker that has power and is not silent, and whose other disk works. */
        DISK,
        /** Any controller but the witness. */
        MORTAL_CONTROLLER,
        CONTROLLER
    }

    /** Null if this trouble is not among those that are dealt to the storms. */
    final Victim victim;

    Trouble(Victim victim) {
        this.victim = victim;
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** One case of a trouble, from its beginning until it was undone; by the wall clock. */
    public record Span(Trouble trouble, String words, long fromMs, long toMs) {}
}
