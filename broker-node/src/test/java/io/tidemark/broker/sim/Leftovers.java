package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds what brokers still keep of partitions that were deleted or moved away: files, lines in checkpoints, index
 * entries, and memory.
 */
final class Leftovers {
    private static final String METADATA_FILE = "partition.metadata";
    private static final List<String> CHECKPOINTS =
            List.of("replication-offset-checkpoint", "recovery-point-offset-checkpoint", "log-start-offset-checkpoint");
    /** Allowed timers of a loop: those that do not belong to a partition, and those of each partition. */
    private static final int TIMERS = 200;

    private static final int TIMERS_EACH = 50;
    /** Abandoned fetch sessions stay for a while. */
    private static final int READERS = 150;

    private final Simulation sim;

    Leftovers(Simulation sim) {
        this.sim = sim;
    }

    /** Returns the first leftover, in words; null if there is none. All brokers must run. */
    String found() {
        for (int id = 1; id <= sim.profile().brokers(); id++) {
            String found = found(sim.machine(id));
            if (found != null) {
                return "left on broker " + id + ": " + found;
            }
        }
        return null;
    }

    private String found(Machine machine) {
        Set<PartitionId> ids = new HashSet<>();

        for (TopicState topic : sim.topics()) {
            for (PartitionState state : topic.partitions()) {
                if (state.replicas().contains(machine.id())) {
                    ids.add(state.id());
                }
            }
        }
        for (PartitionLoop loop : machine.process().loops()) {
            String found = found(loop, machine.process().loops(), ids);
            if (found != null) {
                return found;
            }
        }
        ClusterImage image = sim.controllers().newest();
        for (Volume volume : machine.volumes) {
            Set<PartitionId> here = ids.stream()
                    .filter(id -> !sim.hasDisks()
                            || image.disks()
                                    .of(machine.id())
                                    .site(id)
                                    .directory()
                                    .equals(volume.id))
                    .collect(Collectors.toSet());
            String found = found(
                    machine,
                    volume,
                    here,
                    here.stream()
                            .map(id -> new LogName(image.anyTopic(id.topicId()).name(), id.partition()).toString())
                            .collect(Collectors.toSet()));
            if (found != null) {
                return found + " of " + volume.root;
            }
        }
        return null;
    }

    private static String found(PartitionLoop loop, List<PartitionLoop> all, Set<PartitionId> ids) {
        for (PartitionHost host : loop.hosts()) {
            if (!ids.contains(host.id())) {
                return "partition " + host.name();
            }
        }
        if (!loop.leaving().isEmpty()) {
            return "the log of " + loop.leaving().get(0).name();
        }
        // The first loop of a thread fetches for all of them.
        Set<Integer> leaders = all.stream()
                .filter(loop::sharesThreadWith)
                .flatMap(sharing -> sharing.hosts().stream())
                .filter(host -> ids.contains(host.id()))
                .map(host -> host.state().leader())
                .collect(Collectors.toSet());
        for (FetchedFrom from : loop.fetchers().fetchedFrom()) {
            if (!leaders.contains(from.leader())) {
                return "fetches from broker " + from.leader();
            }
        }
        if (loop.timers() > TIMERS + TIMERS_EACH * loop.hosts().size()) {
            return loop.timers() + " timers";
        }
        return loop.readers().size() > READERS ? loop.readers().size() + " readers" : null;
    }

    private String found(Machine machine, Volume volume, Set<PartitionId> ids, Set<String> names) {
        for (String name : machine.names(volume.root)) {
            // A directory without an identity may contain data that somebody misses, so brokers keep it.
            boolean identified = machine.file(volume.root.resolve(name).resolve(METADATA_FILE)) != null;
            if (identified
                    && !names.contains(name)
                    && !mayHaveLostRecords(name)
                    && !sim.checks().keptFolders.has(name)
                    && !(sim.decays() && name.contains("-damaged"))
                    && !machine.segments.explainsDamaged(name)) {
                return "directory " + name;
            }
        }
        for (PartitionId indexed : volume.index.logs()) {
            if (!ids.contains(indexed)) {
                return "index entries of " + indexed;
            }
        }
        for (String checkpoint : CHECKPOINTS) {
            String line = stale(machine.file(volume.root.resolve(checkpoint)), names);
            if (line != null) {
                return "the line " + line + " in " + checkpoint;
            }
        }
        return null;
    }

    private static String stale(ByteBuffer file, Set<String> names) {
        if (file == null) {
            return null;
        }
        List<String> lines =
                StandardCharsets.UTF_8.decode(file).toString().lines().toList();
        for (String line : lines.subList(Math.min(2, lines.size()), lines.size())) {
            String[] fields = line.split(" ");
            if (!names.contains(fields[0] + "-" + fields[1])) {
                return line;
            }
        }
        return null;
    }

    /** D2: an old copy stays if the log lacks its committed records, or its first one. */
    private boolean mayHaveLostRecords(String folder) {
        Matcher old =
                Pattern.compile(".*\\.(\\d+)\\.(\\d+)\\.-?\\d+-(old|moved)").matcher(folder);
        return old.matches()
                && (sim.checks().uncleanElections() > 0
                        || Long.parseLong(old.group(2)) == Long.parseLong(old.group(1)) + 1);
    }
}
