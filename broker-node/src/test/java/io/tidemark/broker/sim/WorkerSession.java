package io.tidemark.broker.sim;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.broker.sim.QueueChecks.Job;
import io.tidemark.model.PartitionId;
import io.tidemark.node.KafkaIds;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;

/** The side of a {@link QueueWorker} in one share session. It builds the requests, and names only what has changed. */
final class WorkerSession {
    private final String group;
    private final String member;
    private final Chance chance;
    private Set<PartitionId> partitions = Set.of();
    private int epoch;

    WorkerSession(String group, String member, Chance chance) {
        this.group = group;
        this.member = member;
        this.chance = chance;
    }

    AbstractRequest fetch(Set<PartitionId> wanted, int mostJobs, Map<PartitionId, Map<Job, Verdict>> verdicts) {
        ShareFetchRequestData data = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setShareSessionEpoch(epoch++)
                .setMaxWaitMs(500)
                .setMinBytes(chance.oneIn(10) ? 300 : 1)
                .setMaxBytes(chance.oneIn(5) ? 200 : 1 << 20)
                .setMaxRecords(chance.between(1, mostJobs))
                .setBatchSize(chance.between(1, 12))
                .setShareAcquireMode((byte) chance.between(0, 1));
        Set<PartitionId> all = new TreeSet<>(partitions);
        all.addAll(wanted);
        for (PartitionId id : all) {
            Uuid topic = KafkaIds.uuid(id.topicId());
            if (!partitions.contains(id) || verdicts.containsKey(id)) {
                ShareFetchRequestData.FetchPartition row =
                        new ShareFetchRequestData.FetchPartition().setPartitionIndex(id.partition());
                verdicts.getOrDefault(id, Map.of())
                        .forEach((job, verdict) -> row.acknowledgementBatches()
                                .add(new ShareFetchRequestData.AcknowledgementBatch()
                                        .setFirstOffset(job.offset())
                                        .setLastOffset(job.offset())
                                        .setAcknowledgeTypes(typeOf(verdict))));
                // Adding does nothing if the request has the topic already.
                data.topics().add(new ShareFetchRequestData.FetchTopic().setTopicId(topic));
                data.topics().find(topic).partitions().add(row);
            }
            if (!wanted.contains(id)) {
                data.forgottenTopicsData()
                        .add(new ShareFetchRequestData.ForgottenTopic()
                                .setTopicId(topic)
                                .setPartitions(List.of(id.partition())));
            }
        }
        partitions = wanted;
        return new ShareFetchRequest(data, ApiKeys.SHARE_FETCH.latestVersion());
    }

    AbstractRequest acknowledge(Map<PartitionId, Map<Job, Verdict>> verdicts) {
        ShareAcknowledgeRequestData data = new ShareAcknowledgeRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setShareSessionEpoch(epoch++);
        verdicts.forEach((id, jobs) -> {
            ShareAcknowledgeRequestData.AcknowledgePartition row =
                    new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(id.partition());
            jobs.forEach((job, verdict) -> row.acknowledgementBatches()
                    .add(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                            .setFirstOffset(job.offset())
                            .setLastOffset(job.offset())
                            .setAcknowledgeTypes(typeOf(verdict))));
            Uuid topic = KafkaIds.uuid(id.topicId());
            data.topics().add(new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic));
            data.topics().find(topic).partitions().add(row);
        });
        return new ShareAcknowledgeRequest(data, ApiKeys.SHARE_ACKNOWLEDGE.latestVersion());
    }

    private static List<Byte> typeOf(Verdict verdict) {
        return List.of(
                switch (verdict) {
                    case GAP -> (byte) 0;
                    case ACCEPT -> (byte) 1;
                    case RELEASE -> (byte) 2;
                    case REJECT -> (byte) 3;
                    case RENEW -> (byte) 4;
                });
    }
}
