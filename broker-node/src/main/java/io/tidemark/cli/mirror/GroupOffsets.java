package io.tidemark.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.tidemark.cli.common.Cluster;
import io.tidemark.mirror.Patience;
import io.tidemark.mirror.Site;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Reads and sets the offsets of all kinds of groups in one cluster. Calls block. */
record GroupOffsets(Cluster cluster) {
    Map<Site.Reader, Long> read() {
        Map<Boolean, List<String>> byShare = cluster
                .await(cluster.admin.listGroups().all())
                .stream()
                .collect(Collectors.partitioningBy(
                        group -> group.type().equals(Optional.of(GroupType.SHARE)),
                        Collectors.mapping(GroupListing::groupId, Collectors.toList())));
        Map<Site.Reader, Long> all = new HashMap<>();
        cluster.await(cluster.admin
                        .listConsumerGroupOffsets(
                                Maps.toMap(byShare.get(false), id -> new ListConsumerGroupOffsetsSpec()))
                        .all())
                .forEach((group, offsets) -> Maps.filterValues(offsets, Objects::nonNull)
                        .forEach((partition, at) -> all.put(new Site.Reader(group, false, partition), at.offset())));
        cluster.await(cluster.admin
                        .listShareGroupOffsets(Maps.toMap(byShare.get(true), id -> new ListShareGroupOffsetsSpec()))
                        .all())
                .forEach((group, offsets) -> Maps.filterValues(offsets, Objects::nonNull)
                        .forEach(
                                (partition, at) -> all.put(new Site.Reader(group, true, partition), at.startOffset())));
        return all;
    }

    void commit(Map<Site.Reader, Long> offsets) {
        Multimaps.index(offsets.keySet(), Site.Reader::group).asMap().forEach((group, readers) -> {
            Map<TopicPartition, Long> own =
                    readers.stream().collect(Collectors.toMap(Site.Reader::partition, offsets::get));
            try {
                cluster.await(
                        readers.iterator().next().share()
                                ? cluster.admin
                                        .alterShareGroupOffsets(group, own)
                                        .all()
                                : cluster.admin
                                        .alterConsumerGroupOffsets(
                                                group, Maps.transformValues(own, OffsetAndMetadata::new))
                                        .all());
            } catch (UnknownMemberIdException | GroupNotEmptyException e) {
                throw new Patience.NotYet("the offsets of the group " + group + " must be lowered, but it has members"
                        + removeMembers(group));
            }
        });
    }

    /** After a disaster, dead members stay for their session timeout. Living ones join again, and read the new offsets. */
    private String removeMembers(String group) {
        try {
            cluster.await(cluster.admin
                    .removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                    .all());
            return " that keep joining; stop them, and repeat the command";
        } catch (KafkaException | IllegalArgumentException e) {
            return "; stop them, and repeat the command when their sessions have ended";
        }
    }
}
