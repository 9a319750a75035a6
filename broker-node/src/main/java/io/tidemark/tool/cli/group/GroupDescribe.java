package io.tidemark.tool.cli.group;

import io.tidemark.model.codec.Json;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Group;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark group describe}: prints a group's state, members, assignment and committed offsets. */
@Command(name = "describe", description = "Shows the members of a group, their partitions, and the committed offsets.")
final class GroupDescribe extends ClientCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "the group's name")
    private String name;

    private record Described(
            String group,
            String state,
            String type,
            int coordinator,
            List<Map<String, Object>> members,
            List<Map<String, Object>> offsets)
            implements Json.Output {}

    @Override
    protected void run(Cluster cluster) {
        Group group = Group.named(cluster, name);
        ConsumerGroupDescription facts = group.description();
        Table members = new Table("member", "client", "host", "partitions");
        facts.members().stream()
                .sorted(Comparator.comparing(MemberDescription::consumerId))
                .forEach(member -> members.row(
                        member.consumerId(),
                        member.clientId(),
                        member.host(),
                        member.assignment().topicPartitions().stream()
                                .sorted(Cluster.ORDER)
                                .map(String::valueOf)
                                .toList()));
        Table offsets = new Table("topic", "partition", "committed");
        group.offsets().forEach((partition, offset) -> offsets.row(partition.topic(), partition.partition(), offset));
        List<String> lines = new ArrayList<>();
        lines.add(name + ": " + facts.groupState() + ", "
                + Text.count(facts.members().size(), "member") + ", type " + facts.type() + ", coordinator "
                + facts.coordinator().id());
        for (Table table : List.of(members, offsets)) {
            if (!table.rows().isEmpty()) {
                lines.add("");
                lines.addAll(table.lines());
            }
        }
        print(
                new Described(
                        name,
                        facts.groupState().toString(),
                        facts.type().toString(),
                        facts.coordinator().id(),
                        members.rows(),
                        offsets.rows()),
                lines);
    }
}
