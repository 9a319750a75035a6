package io.tidemark.tool.cli.group;

import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Group;
import io.tidemark.tool.cli.common.Table;
import java.util.List;
import org.apache.kafka.clients.admin.GroupListing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs {@code tidemark group list}: prints the name, state and type of each group. */
@Command(name = "list", description = "Lists the groups.")
final class GroupList extends ClientCommand {
    @Option(names = "--names", description = "prints only the names")
    private boolean onlyNames;

    @Override
    protected void run(Cluster cluster) {
        List<GroupListing> groups = Group.all(cluster);
        if (onlyNames) {
            List<String> names = groups.stream().map(GroupListing::groupId).toList();
            print(names, names);
            return;
        }
        Table table = new Table("group", "state", "type");
        groups.forEach(group -> table.row(
                group.groupId(),
                group.groupState().map(String::valueOf).orElse(null),
                group.type().map(String::valueOf).orElse(null)));
        print(table);
    }
}
