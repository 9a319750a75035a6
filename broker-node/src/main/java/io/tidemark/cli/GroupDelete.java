package io.tidemark.cli;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Deletes groups that have no members, with their offsets.")
final class GroupDelete extends ClientCommand {
    @Parameters(arity = "1..*", paramLabel = "GROUP", description = "names, not patterns")
    private Set<String> names;

    @Mixin
    private Confirmation confirmation;

    @Override
    void run(Cluster cluster) throws IOException {
        List<Group> groups =
                names.stream().map(name -> Group.named(cluster, name)).toList();
        groups.forEach(Group::requireNoMembers);
        confirmation.require(
                terminal,
                groups.stream()
                        .map(group -> "this deletes " + group.name() + ": "
                                + Text.count(group.offsets().size(), "offset") + " in " + group.topics())
                        .toList());
        printDeleted(cluster, cluster.admin.deleteConsumerGroups(names).deletedGroups());
    }
}
