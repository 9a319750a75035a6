package io.tidemark.tool.cli.backup;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import io.tidemark.common.client.GroupOffsets;
import io.tidemark.tool.backup.format.Contents.GroupOffset;
import io.tidemark.tool.backup.restore.Destination;
import io.tidemark.tool.backup.restore.RestoredTopic;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Group;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives groups their offsets in restored topics, and reads them back (W9). Most offsets take effect when the hidden
 * topic gets its name. This class sets the others: those of share groups, and those beyond what the metadata saves. It
 * moves no offset that a group has already, so a repeated restore rewinds no consumer.
 */
final class RestoredGroups {
    private record Id(String name, boolean share) {}

    private final Cluster cluster;
    private final Destination destination;
    private final Consumer<String> warnings;
    /** The offsets of each group, by topic. */
    private final Map<Id, Multimap<RestoredTopic, GroupOffset>> groups = new LinkedHashMap<>();

    RestoredGroups(Cluster cluster, Destination destination, List<RestoredTopic> topics, Consumer<String> warnings) {
        this.cluster = cluster;
        this.destination = destination;
        this.warnings = warnings;
        topics.forEach(topic -> topic.offsets.forEach(offset -> groups.computeIfAbsent(
                        new Id(offset.group(), offset.share()), id -> ArrayListMultimap.create())
                .put(topic, offset)));
    }

    int count() {
        return groups.size();
    }

    /** Fails if a group could not take its offsets. Asking for a group makes a new cluster start its coordinators. */
    void check() {
        for (Id id : groups.keySet()) {
            Group.find(cluster, id.name).ifPresent(group -> {
                if (group.isShareGroup() != id.share) {
                    throw new Failure(
                            "the group " + id.name + " has another type here than in the backup; delete it first");
                } else if (id.share) {
                    group.requireNoMembers();
                } else if (!group.description().members().isEmpty()) {
                    warnings.accept("the group " + id.name
                            + " has members, which may commit their present positions over the restored offsets");
                }
            });
        }
    }

    /** Call it once the topics have their names. Fails at the end if a group lacks offsets. */
    void complete() throws IOException {
        if (groups.isEmpty()) {
            return;
        }
        Set<String> listed = new HashSet<>();
        destination.retry(() -> Group.all(cluster).forEach(group -> listed.add(group.groupId())));
        List<String> refused = new ArrayList<>();
        for (Id id : groups.keySet()) {
            try {
                destination.retry(() -> complete(id, listed.contains(id.name)));
            } catch (UnknownMemberIdException | GroupNotEmptyException e) {
                refused.add("the group " + id.name + " lacks offsets, and takes none while it has members; stop them");
            } catch (AuthorizationException | GroupIdNotFoundException e) {
                refused.add("the group " + id.name + " lacks offsets: " + Failure.describe(e));
            }
        }
        if (!refused.isEmpty()) {
            throw new Failure(String.join(". ", refused));
        }
    }

    /** @param exists false if the group's offsets are only in the metadata, where no list of groups shows them */
    private void complete(Id id, boolean exists) {
        Map<TopicPartition, OffsetAndMetadata> wanted = new HashMap<>();
        groups.get(id)
                .forEach((topic, one) -> wanted.put(
                        new TopicPartition(topic.copy.name(), one.partition()),
                        new OffsetAndMetadata(
                                one.offset(),
                                Optional.of(one.leaderEpoch())
                                        .filter(epoch -> epoch >= 0 && epoch <= topic.copy.sourceEpoch()),
                                one.metadata())));
        Map<TopicPartition, Long> present = read(id, wanted.keySet());
        Map<TopicPartition, OffsetAndMetadata> missing = new HashMap<>(wanted);
        present.forEach((partition, offset) -> {
            if (offset != wanted.get(partition).offset()) {
                warnings.accept("the group " + id.name + " has moved in " + partition.topic()
                        + " since the topic got its name, and keeps these offsets");
                missing.remove(partition);
            } else if (exists) {
                missing.remove(partition);
            }
        });
        try {
            cluster.groupOffsets().set(new GroupOffsets.Change(id.name, id.share, missing), note -> {});
        } catch (UnknownMemberIdException joinedMeanwhile) {
            if (present.size() < wanted.size()) {
                throw joinedMeanwhile;
            }
        }
        if (!missing.isEmpty() && read(id, wanted.keySet()).size() < wanted.size()) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(
                    "the group " + id.name + " does not show the offsets that it was given");
        }
    }

    private Map<TopicPartition, Long> read(Id id, Set<TopicPartition> partitions) {
        // A share group needs this request too: it waits until the coordinator has let go of a replaced topic (R7.86).
        Map<TopicPartition, Long> committed = cluster.groupOffsets().committed(id.name, partitions);
        return id.share
                ? Maps.filterKeys(
                        Group.find(cluster, id.name).map(Group::offsets).orElse(Map.of()), partitions::contains)
                : committed;
    }
}
