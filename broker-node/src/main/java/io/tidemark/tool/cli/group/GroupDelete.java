package io.tidemark.tool.cli.group;

import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Group;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark group delete}: deletes groups and their offsets, unless one of them has members. */
@Command(name = "delete", description = "Deletes groups that have no members, with their offsets.")
final class GroupDelete extends ClientCommand {
    @Parameters(arity = "1..*", paramLabel = "GROUP", description = "names, not patterns")
    private Set<String> names;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void run(Cluster cluster) throws IOException {
        List<Group> groups = Group.named(cluster, List.copyOf(names));
        groups.forEach(Group::requireNoMembers);
        confirmation.require(
                terminal,
                groups.stream()
                        .map(group -> "this deletes " + group.name() + ": "
                                + Text.count(group.offsets().size(), "offset") + " in " + group.topics())
                        .toList());
        Map<String, KafkaFuture<Void>> answers = new HashMap<>();
        for (Group group : groups) {
            Set<TopicPartition> committed =
                    group.isShareGroup() ? Set.of() : group.offsets().keySet();
            answers.put(group.name(), cluster.groupOffsets().deleteGroup(group.name(), committed, terminal::note));
        }
        printDeleted(cluster, answers);
    }
}
