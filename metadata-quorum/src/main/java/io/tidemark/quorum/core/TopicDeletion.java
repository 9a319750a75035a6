package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand.DeleteTopics;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Topics;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.core.StatelessChecks.TopicRows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Deletes topics by name or by id, with one record each (R7.81, R7.84). A topic that the request names twice is not deleted,
 * not even if once by name and once by id.
 */
final class TopicDeletion {
    private TopicDeletion() {}

    static Decision decide(ClusterImage image, DeleteTopics command, DecideContext context) {
        if (!context.settings().deletesTopicsIn(image)) {
            return Decision.refused(
                    ErrorCode.TOPIC_DELETION_DISABLED,
                    "delete.topic.enable is false",
                    Causes.client("DeleteTopics", command.client()));
        }
        List<MetadataRecord> records = new ArrayList<>();
        List<Topics.Result> results = new ArrayList<>();
        List<TopicRows.Row> rows = TopicRows.of(command);
        Set<TopicId> twice = namedTwice(image, rows);
        for (TopicRows.Row row : rows) {
            TopicState topic = topic(image, row);
            if (row.problem() != null) {
                results.add(row.problem().row(row.name(), row.id()));
            } else if (topic == null) {
                results.add(unknown(row).row(row.name(), row.id()));
            } else if (twice.contains(topic.id())) {
                results.add(new Problem(ErrorCode.INVALID_REQUEST, "the request names the topic twice")
                        .row(topic.name(), topic.id()));
            } else if (Protection.covers(image, topic.name())) {
                results.add(new Problem(ErrorCode.POLICY_VIOLATION, Protection.refusal(topic.name(), "be deleted"))
                        .row(topic.name(), topic.id()));
            } else if (topic.mode() != CopyState.Mode.WRITABLE) {
                results.add(MirroredTopicRules.unlessWritable(image, topic, "be deleted")
                        .row(topic.name(), topic.id()));
            } else {
                records.add(Undo.delete(image, topic, command.client(), context.now()));
                results.add(new Topics.Result(
                        topic.name(), topic.id(), topic.partitions().size(), -1, ErrorCode.NONE, ""));
            }
        }
        return Decision.of(records, new QuorumReply.Topics(results), Causes.client("DeleteTopics", command.client()));
    }

    private static TopicState topic(ClusterImage image, TopicRows.Row row) {
        return row.id().isZero() ? image.topic(row.name()) : image.topic(row.id());
    }

    private static Set<TopicId> namedTwice(ClusterImage image, List<TopicRows.Row> rows) {
        Set<TopicId> named = new HashSet<>();
        Set<TopicId> twice = new HashSet<>();
        for (TopicRows.Row row : rows) {
            TopicState topic = topic(image, row);
            if (row.problem() == null && topic != null && !named.add(topic.id())) {
                twice.add(topic.id());
            }
        }
        return twice;
    }

    private static Problem unknown(TopicRows.Row row) {
        return row.id().isZero()
                ? new Problem(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic does not exist")
                : new Problem(ErrorCode.UNKNOWN_TOPIC_ID, "no topic has this id");
    }
}
