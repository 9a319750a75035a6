package io.tidemark.broker.net;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The topics, groups or transactional ids that one request concerns. {@link RequestOrder} lets requests with different
 * names run at the same time. In doubt a request concerns all names, which costs a wait and never an outdated answer.
 *
 * @param names strings, or topic ids; empty for all
 */
record RequestNames(Set<Object> names) {
    enum Kind {
        NONE,
        TOPIC,
        GROUP,
        TRANSACTIONAL_ID
    }

    /** A request with more names concerns all, so that comparing two requests stays cheap. */
    private static final int MOST = 100;

    private static final RequestNames ALL = new RequestNames(Set.of());

    static RequestNames of(Kind kind, ApiMessage request) {
        return switch (kind) {
            case NONE -> ALL;
            case TOPIC -> topics(request);
            case GROUP -> groups(request);
            case TRANSACTIONAL_ID -> transactionalIds(request);
        };
    }

    /** True unless the names are known to differ. A topic id may stand for any topic name. */
    boolean overlaps(RequestNames other) {
        return names.isEmpty()
                || other.names.isEmpty()
                || hasIds() != other.hasIds()
                || !Collections.disjoint(names, other.names);
    }

    private boolean hasIds() {
        return names.iterator().next() instanceof Uuid;
    }

    private static RequestNames topics(ApiMessage request) {
        if (request instanceof ProduceRequestData produce) {
            return each(produce.topicData(), topic -> idOrName(topic.topicId(), topic.name()));
        } else if (request instanceof FetchRequestData fetch) {
            // An incremental fetch also reads the partitions of its session.
            return fetch.sessionEpoch() > 0 ? ALL : each(fetch.topics(), row -> idOrName(row.topicId(), row.topic()));
        } else if (request instanceof ListOffsetsRequestData list) {
            return each(list.topics(), topic -> topic.name());
        } else if (request instanceof DeleteRecordsRequestData delete) {
            return each(delete.topics(), topic -> topic.name());
        } else if (request instanceof OffsetCommitRequestData commit) {
            return each(commit.topics(), topic -> idOrName(topic.topicId(), topic.name()));
        } else if (request instanceof MetadataRequestData metadata) {
            return each(metadata.topics(), topic -> idOrName(topic.topicId(), topic.name()));
        }
        return changedTopics(request);
    }

    private static RequestNames changedTopics(ApiMessage request) {
        if (request instanceof CreateTopicsRequestData create) {
            return each(create.topics(), topic -> topic.name());
        } else if (request instanceof CreatePartitionsRequestData create) {
            return each(create.topics(), topic -> topic.name());
        } else if (request instanceof DeleteTopicsRequestData delete) {
            return delete.topics().isEmpty()
                    ? each(delete.topicNames(), name -> name)
                    : each(delete.topics(), topic -> idOrName(topic.topicId(), topic.name()));
        } else if (request instanceof AlterConfigsRequestData alter) {
            return each(alter.resources(), row -> ifTopic(row.resourceType(), row.resourceName()));
        } else if (request instanceof IncrementalAlterConfigsRequestData alter) {
            return each(alter.resources(), row -> ifTopic(row.resourceType(), row.resourceName()));
        }
        return ALL;
    }

    private static RequestNames groups(ApiMessage request) {
        if (request instanceof OffsetCommitRequestData commit) {
            return one(commit.groupId());
        } else if (request instanceof TxnOffsetCommitRequestData commit) {
            return one(commit.groupId());
        } else if (request instanceof OffsetDeleteRequestData delete) {
            return one(delete.groupId());
        } else if (request instanceof OffsetFetchRequestData fetch) {
            return fetch.groups().isEmpty() ? one(fetch.groupId()) : each(fetch.groups(), group -> group.groupId());
        } else if (request instanceof JoinGroupRequestData join) {
            return one(join.groupId());
        } else if (request instanceof SyncGroupRequestData sync) {
            return one(sync.groupId());
        } else if (request instanceof LeaveGroupRequestData leave) {
            return one(leave.groupId());
        } else if (request instanceof ConsumerGroupHeartbeatRequestData heartbeat) {
            return one(heartbeat.groupId());
        } else if (request instanceof StreamsGroupHeartbeatRequestData heartbeat) {
            return one(heartbeat.groupId());
        } else if (request instanceof StreamsGroupDescribeRequestData describe) {
            return each(describe.groupIds(), id -> id);
        } else if (request instanceof DescribeGroupsRequestData describe) {
            return each(describe.groups(), id -> id);
        } else if (request instanceof ConsumerGroupDescribeRequestData describe) {
            return each(describe.groupIds(), id -> id);
        } else if (request instanceof DeleteGroupsRequestData delete) {
            return each(delete.groupsNames(), id -> id);
        }
        return ALL;
    }

    private static RequestNames transactionalIds(ApiMessage request) {
        if (request instanceof ProduceRequestData produce) {
            return one(produce.transactionalId());
        } else if (request instanceof InitProducerIdRequestData init) {
            return one(init.transactionalId());
        } else if (request instanceof AddPartitionsToTxnRequestData add) {
            return one(add.v3AndBelowTransactionalId());
        } else if (request instanceof AddOffsetsToTxnRequestData add) {
            return one(add.transactionalId());
        } else if (request instanceof TxnOffsetCommitRequestData commit) {
            return one(commit.transactionalId());
        } else if (request instanceof EndTxnRequestData end) {
            return one(end.transactionalId());
        } else if (request instanceof DescribeTransactionsRequestData describe) {
            return each(describe.transactionalIds(), id -> id);
        }
        return ALL;
    }

    private static Object idOrName(Uuid id, String name) {
        return Uuid.ZERO_UUID.equals(id) ? name : id;
    }

    /** Returns null for the configuration of a broker or a group, which may affect every topic. */
    private static String ifTopic(byte resourceType, String name) {
        return resourceType == ConfigResource.Type.TOPIC.id() ? name : null;
    }

    private static RequestNames one(String name) {
        return name == null ? ALL : new RequestNames(Set.of(name));
    }

    private static <T> RequestNames each(Collection<T> rows, Function<T, Object> nameOf) {
        if (rows == null || rows.size() > MOST) {
            return ALL;
        }
        Set<Object> names = new HashSet<>();
        int ids = 0;
        for (T row : rows) {
            Object name = nameOf.apply(row);
            names.add(name);
            ids += name instanceof Uuid ? 1 : 0;
        }
        return names.contains(null) || ids > 0 && ids < rows.size() ? ALL : new RequestNames(names);
    }
}
