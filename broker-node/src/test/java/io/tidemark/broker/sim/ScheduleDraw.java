package io.tidemark.broker.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Draws the {@link Schedule} of a seed. Each cluster gets about half of the kinds of faults, at a pace of its own. */
final class ScheduleDraw {
    /** So many seeds at the start of each mode set all keys, because tests and planted faults rely on their runs. */
    static final int PINNED = 1_000;

    private final Chance chance;

    /** The schedule without its steps. */
    private final Schedule cluster;

    private ScheduleDraw(Chance chance, Schedule cluster) {
        this.chance = chance;
        this.cluster = cluster;
    }

    /** Returns null for the seeds that draw their faults while they run. */
    static Schedule of(long seed) {
        Schedule.Mode mode = Schedule.Mode.of(seed);
        if (mode == null) {
            return null;
        }
        Chance chance = new Chance(seed * 0xD1B54A32D192ED03L).fork();
        Set<Feature> features = Feature.draw(mode, chance.fork());
        boolean mayBeUnset = mode != Schedule.Mode.LOSS && seed - mode.firstSeed >= PINNED;
        Map<Setting, Integer> settings = Setting.draw(mode, features, mayBeUnset, chance.fork());
        Schedule cluster = new Schedule(mode, seed, features, settings, List.of(), List.of());
        return cluster.withSteps(new ScheduleDraw(chance, cluster).steps());
    }

    private List<Step> steps() {
        List<Step> steps = new ArrayList<>(stepsOf(false));
        if (has(Feature.TWIN)) {
            steps.addAll(stepsOf(true));
        }
        if (cluster.mode() == Schedule.Mode.LOSS) {
            // No loss is certain while a restored snapshot is unnoticed, so snapshots come late.
            steps.removeIf(step -> step.fault() == Fault.SNAPSHOT && step.atMs() < 11_000);
            // No fault stays for good here, because an unclean election waits for all former members.
            steps.add(loss(chance.between(4_000, 8_000)));
            steps.add(loss(chance.between(8_000, 12_000)));
        } else if (hasSites()) {
            if (Sites.outlivesVictim(cluster) && chance.oneIn(3)) {
                int atMs = chance.between(8_000, Schedule.FAULTS_UNTIL_MS - 1);
                steps.add(step(atMs, false, Fault.SITE_DESTROYED_FOR_GOOD));
            }
        } else if (chance.oneIn(6) && cluster.get(Setting.LATE_BROKERS) == 0) {
            // A partition that has not grown yet may need its victim.
            List<Fault> lasting = Stream.of(Fault.values())
                    .filter(fault -> fault.staysForGood() && !fault.isOfSites())
                    .toList();
            steps.add(step(chance.between(8_000, Schedule.FAULTS_UNTIL_MS - 1), false, chance.of(lasting)));
        }
        if (cluster.get(Setting.UNSET_COPIES) == 1 && fits(Fault.CLOCK_JUMP, false)) {
            // The defaults must hold under a wrong clock, so these seeds get more of them.
            for (int i = chance.between(0, 3); i > 0; i--) {
                steps.add(step(
                        chance.between(Schedule.FAULTS_FROM_MS, Schedule.FAULTS_UNTIL_MS - 1),
                        false,
                        Fault.CLOCK_JUMP));
            }
        }
        steps.sort(Comparator.comparingInt(Step::atMs));
        return steps;
    }

    private List<Step> stepsOf(boolean twin) {
        List<Fault> kinds = new ArrayList<>(List.of(Fault.POWER_LOSS, Fault.PROCESS_CRASH));
        for (Fault fault : Fault.values()) {
            // The faults of a feature are drawn more often, because few seeds have that feature.
            int chances = fault.needs == null ? 1 : fault == Fault.TRANSACTION_PLOT ? 8 : 3;
            for (int i = hasSites() && (fault.isOfSites() || fault == Fault.REASSIGNMENT) ? 4 : chances; i > 0; i--) {
                if (fits(fault, twin) && chance.oneIn(2)) {
                    kinds.add(fault);
                }
            }
        }
        int longestPauseMs = chance.between(8, 50) * (has(Feature.MIRROR) ? 200 : 100);
        List<Step> steps = new ArrayList<>();
        for (long atMs = Schedule.FAULTS_FROM_MS; ; ) {
            atMs += chance.delay(50, longestPauseMs);
            if (atMs >= Schedule.FAULTS_UNTIL_MS) {
                return steps;
            }
            steps.add(step((int) atMs, twin, chance.of(kinds)));
        }
    }

    private boolean fits(Fault fault, boolean twin) {
        if (fault.isOnlyByHand()
                || fault.staysForGood()
                || fault.losesRecords()
                || (fault.isOfSites() && !hasSites())
                || (fault.needs != null && !has(fault.needs))) {
            return false;
        }
        return switch (fault) {
            case MIN_ISR -> false;
            // A mirror compares clocks with delete.retention.ms, which is only seconds here (M20).
            case CLOCK_JUMP -> !has(Feature.MIRROR);
            case BLACKOUT -> syncs();
            // The loss looks like a write that the power has cut short, which is no loss to a broker that syncs.
            case CUT_LOG -> !syncs();
            case LOST_DISK -> twin || !has(Feature.DISKS);
            // After a loss of records, no other replica may have what the repair needs.
            case LOST_SEGMENT -> cluster.mode() != Schedule.Mode.LOSS;
            case SITE_DESTROYED -> cluster.get(Setting.WHOLE_SITE) == 1;
            case SITE_POWER -> cluster.get(Setting.WHOLE_SITE) == 1 || syncs();
            case RACK_CHANGE -> cluster.get(Setting.MOVER) > 0;
            case DISK_HANGS, DISK_DIES, BROKEN_MOVE, MIRROR_CUT -> !twin;
            case TROUBLED_QUEUE_STATES, WORKERS_AWAY, QUEUE_RESET -> !twin;
            // The slow application of a seed with mirrors seldom reaches the moment of a plot.
            case TRANSACTION_PLOT -> !has(Feature.MIRROR);
            default -> true;
        };
    }

    private Step step(int atMs, boolean twin, Fault fault) {
        int brokers = cluster.get(Setting.BROKERS);
        boolean ofVictim = fault.losesFiles() || fault.staysForGood() || (fault.losesPower() && !syncs());
        int broker = ofVictim
                ? victim()
                : fault == Fault.RACK_CHANGE ? cluster.get(Setting.MOVER) : chance.between(1, brokers);
        int other = fault.sentence.contains("node {other}") && chance.oneIn(2)
                ? Controllers.FIRST_ID + chance.between(0, Controllers.COUNT - 1)
                : (broker + chance.between(0, brokers - 2)) % brokers + 1;
        return new Step(
                atMs,
                twin,
                fault,
                fault.sentence.contains("{broker}") ? broker : 0,
                fault.sentence.contains("{other}") ? other : 0,
                (int) chance.delay(fault.shortestMs, fault.longestMs),
                subject(fault));
    }

    private int victim() {
        return hasSites() ? chance.of(Sites.victims(cluster)) : cluster.get(Setting.VICTIM);
    }

    private boolean hasSites() {
        return cluster.mode() == Schedule.Mode.SITES;
    }

    private String subject(Fault fault) {
        return switch (fault) {
            case TRANSACTION_PLOT -> plot().name();
            case LOST_SEGMENT -> chance.of(SegmentLosses.PLACES);
            default -> "";
        };
    }

    private Step loss(int atMs) {
        TellingMoment moment = chance.of(Stream.of(TellingMoment.values())
                .filter(one -> cluster.features().containsAll(one.needs))
                .toList());
        List<Fault> ways = new ArrayList<>(List.of(Fault.LAGGARD_WINS));
        if (!syncs()) {
            ways.add(Fault.CUT_COPIES);
            // Compacted segments are synced.
            ways.add(moment == TellingMoment.COMPACTION ? Fault.CUT_COPIES : Fault.POWER_OF_THE_ISR);
        }
        if (has(Feature.SNAPSHOTS)) {
            ways.add(Fault.TWO_SNAPSHOTS);
        }
        Fault way = chance.of(ways);
        return new Step(
                atMs,
                has(Feature.TWIN) && moment != TellingMoment.BACKUP && chance.oneIn(2),
                way,
                way == Fault.LAGGARD_WINS ? chance.between(1, 3) : 0,
                0,
                (int) chance.delay(way.shortestMs, way.longestMs),
                moment.words);
    }

    private Plot plot() {
        return chance.of(Stream.of(Plot.values())
                .filter(plot -> plot.mixes() && !plot.needsSingleReplica())
                .toList());
    }

    private boolean has(Feature feature) {
        return cluster.features().contains(feature);
    }

    private boolean syncs() {
        return cluster.get(Setting.FSYNC) == 1;
    }
}
