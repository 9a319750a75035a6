package io.tidemark.tool.cli.group;

import io.tidemark.common.client.GroupOffsets;
import io.tidemark.node.Position;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Group;
import io.tidemark.tool.cli.common.Offsets;
import io.tidemark.tool.cli.common.PartitionChoice;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark group seek}: resets the offsets of a group without members, or sets those of a new group. It
 * first shows how many offsets are skipped or repeated, and asks for consent.
 */
@Command(
        name = "seek",
        description = "Moves the offsets of a group that has no members.",
        footer = "%nExample: tidemark group seek billing --to -1h")
final class GroupSeek extends ClientCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "the group's name")
    private String name;

    @Option(names = "--to", paramLabel = "POSITION", required = true, description = Position.FORMS)
    private Position to;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            split = ",",
            description = "else all topics in which the group has offsets; needed for a new group")
    private Set<String> topics = new TreeSet<>();

    @Option(names = "--share", description = "makes a new group a share group")
    private boolean share;

    @Mixin
    private PartitionChoice choice;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void run(Cluster cluster) throws IOException {
        Optional<Group> group = topics.isEmpty() ? Optional.of(Group.named(cluster, name)) : Group.find(cluster, name);
        boolean ofShareGroup = group.map(Group::isShareGroup).orElse(share);
        if (share && !ofShareGroup) {
            throw new Failure(
                    "the group " + name + " exists, and is no share group; delete it, or choose another name");
        }
        group.ifPresent(Group::requireNoMembers);
        Collection<String> chosen = topics.isEmpty() ? group.orElseThrow().topics() : topics;
        if (chosen.isEmpty()) {
            throw new Failure("the group " + name + " has no offsets; name its topics with --topic");
        }
        List<TopicPartition> partitions = chosen.stream()
                .flatMap(topic -> choice.in(cluster, topic).stream())
                .toList();
        Map<TopicPartition, Long> old = group.map(Group::offsets).orElse(Map.of());
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        Table table = new Table("topic", "partition", "before", "after", "skipped", "repeated");
        Map<TopicPartition, Long> targets = Offsets.at(to, cluster, partitions, IsolationLevel.READ_COMMITTED);
        targets.forEach((partition, offset) -> {
            long moved = offset - old.getOrDefault(partition, offset);
            offsets.put(partition, new OffsetAndMetadata(offset));
            table.row(
                    partition.topic(),
                    partition.partition(),
                    old.get(partition),
                    offset,
                    Math.max(0, moved),
                    Math.max(0, -moved));
        });
        if (to.time() != null) {
            Predicate<Position> reached =
                    end -> targets.equals(Offsets.at(end, cluster, partitions, IsolationLevel.READ_COMMITTED));
            Position.Place place = Position.Place.of(reached.test(Position.START), reached.test(Position.END));
            terminal.note(to.timeInWords(ZoneId.systemDefault(), place));
        }
        confirmation.require(terminal, table.lines());
        cluster.groupOffsets().set(new GroupOffsets.Change(name, ofShareGroup, offsets), terminal::note);
        print(
                Table.object("group", name, "offsets", table.rows()),
                List.of("set " + Text.count(offsets.size(), "offset") + " of "
                        + (group.isPresent() ? "" : "the new " + (share ? "share group " : "group ")) + name));
    }
}
