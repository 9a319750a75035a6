package io.tidemark.quorum.core;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Refuses commands that can be refused without looking at the cluster, and so without an entry in its log. {@link
 * Controller#decide} makes the same checks, for commands that arrive another way.
 */
public final class StatelessChecks {
    private StatelessChecks() {}

    /**
     * Returns the reply to a command of which no part can succeed, whatever the state of the cluster. Returns null if
     * the command has to be decided. A request with some valid rows is decided, and its invalid rows are refused there.
     */
    public static QuorumReply refuse(QuorumCommand command, ControllerSettings settings) {
        if (command instanceof QuorumCommand.CreateTopics create) {
            return rows(TopicRows.of(create, settings));
        } else if (command instanceof QuorumCommand.DeleteTopics delete) {
            return settings.topicDeletion()
                    ? rows(TopicRows.of(delete))
                    : refusal(new Problem(ErrorCode.TOPIC_DELETION_DISABLED, "delete.topic.enable is false"));
        } else if (command instanceof QuorumCommand.CreatePartitions grow) {
            return rows(TopicRows.of(grow));
        } else if (command instanceof QuorumCommand.RegisterBroker register) {
            return refusal(registration(register, settings));
        } else if (command instanceof QuorumCommand.ReportDisks report) {
            return refusal(DiskChanges.problem(report.brokerId(), report.disks()));
        } else if (command instanceof QuorumCommand.AlterPartition alter) {
            return refusal(alteration(alter));
        } else if (command instanceof QuorumCommand.FenceBrokers fence) {
            return refusal(fence.brokers().isEmpty() ? invalid("the request names no broker") : null);
        } else if (command instanceof QuorumCommand.AlterConfigs alter) {
            return refusal(alter.changes().isEmpty() ? invalid("the request names no resource") : null);
        } else if (command instanceof QuorumCommand.ElectLeaders elect) {
            return refusal(elect.partitions().isEmpty() ? invalid("the request names no partition") : null);
        } else if (command instanceof QuorumCommand.AlterReassignments alter) {
            return refusal(alter.partitions().isEmpty() ? invalid("the request names no partition") : null);
        } else if (command instanceof QuorumCommand.FinalizeLevel raise) {
            return refusal(raise.voters().isEmpty() ? invalid("the request names no voter") : null);
        } else if (command instanceof QuorumCommand.Bootstrap bootstrap) {
            return refusal(bootstrap(bootstrap));
        } else if (command instanceof QuorumCommand.AlterScramCredentials alter) {
            return refusal(CredentialChanges.problem(alter.secret()));
        } else if (command instanceof QuorumCommand.RestoreUser user) {
            return refusal(CredentialChanges.problem(user.secret()));
        }
        return null;
    }

    private static QuorumReply rows(List<TopicRows.Row> rows) {
        List<QuorumReply.Topics.Result> refused = new ArrayList<>();
        for (TopicRows.Row row : rows) {
            if (row.problem() == null) {
                return null;
            }
            refused.add(row.problem().row(row.name(), row.id()));
        }
        return new QuorumReply.Topics(refused);
    }

    private static QuorumReply refusal(Problem problem) {
        return problem == null ? null : new QuorumReply.Refused(problem.error(), problem.message());
    }

    /** The checks of R7.1 that need no state. */
    private static Problem registration(QuorumCommand.RegisterBroker command, ControllerSettings settings) {
        if (!command.clusterId().equals(settings.clusterId())) {
            return new Problem(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "this is cluster " + settings.clusterId() + ", but the broker belongs to " + command.clusterId());
        }
        Set<String> directories = new HashSet<>(command.directoryIds());
        if (directories.isEmpty()
                || directories.contains("")
                || directories.size() != command.directoryIds().size()) {
            return new Problem(
                    ErrorCode.INVALID_REGISTRATION, "directory ids must be present, not empty and different");
        }
        if (command.brokerId() < 0 || command.incarnationId().isEmpty()) {
            return new Problem(ErrorCode.INVALID_REGISTRATION, "a broker has an id of 0 or more and an incarnation id");
        }
        if (command.minLevel() < 0 || command.minLevel() > command.maxLevel()) {
            return new Problem(ErrorCode.INVALID_REGISTRATION, "the range of metadata levels is invalid");
        }
        for (ReplicaReport report : command.reports()) {
            if (report.brokerId() != command.brokerId()
                    || report.logStart() < 0
                    || report.logStart() > report.logEnd()) {
                return new Problem(
                        ErrorCode.INVALID_REGISTRATION,
                        "a broker must report its own logs, with a start and an end each");
            }
        }
        return DiskChanges.problem(command.brokerId(), command.everyDisk());
    }

    private static Problem alteration(QuorumCommand.AlterPartition command) {
        for (QuorumCommand.IsrProposal proposal : command.partitions()) {
            Floor floor = proposal.floor();
            if (floor.kind() == Floor.Kind.KNOWN && floor.offset() < 0) {
                return invalid("a floor is an offset of 0 or more");
            }
        }
        return command.partitions().isEmpty() ? invalid("the request names no partition") : null;
    }

    private static Problem bootstrap(QuorumCommand.Bootstrap command) {
        if (command.level() < 1) {
            return invalid("a metadata level is 1 or more");
        }
        for (Map.Entry<String, String> config : new TreeMap<>(command.clusterConfigs()).entrySet()) {
            String problem = config.getValue() == null
                    ? "no value for configuration " + config.getKey()
                    : TopicConfigRules.valueProblem(config.getKey(), config.getValue());
            if (problem != null) {
                return new Problem(ErrorCode.INVALID_CONFIG, problem);
            }
        }
        return command.firstUsers().isEmpty() ? null : CredentialChanges.problem(command.secret());
    }

    private static Problem invalid(String message) {
        return new Problem(ErrorCode.INVALID_REQUEST, message);
    }

    /** Returns the values that the list has more than once. */
    static <T> Set<T> repeated(List<T> names) {
        Set<T> seen = new HashSet<>();
        Set<T> twice = new HashSet<>();
        for (T name : names) {
            if (!seen.add(name)) {
                twice.add(name);
            }
        }
        return twice;
    }

    /** The rows of a request about topics, each with the problem that it has whatever the state of the cluster. */
    static final class TopicRows {
        /** @param problem null if the row has to be decided */
        record Row(String name, TopicId id, Problem problem) {}

        private TopicRows() {}

        static List<Row> of(QuorumCommand.CreateTopics command, ControllerSettings settings) {
            Set<String> repeated = repeated(
                    command.topics().stream().map(QuorumCommand.NewTopic::name).toList());
            long partitions = 0;
            for (QuorumCommand.NewTopic topic : command.topics()) {
                partitions += Math.max(0, count(topic, settings));
            }
            Problem tooMany = partitions <= settings.maxPartitionsPerRequest()
                    ? null
                    : new Problem(
                            ErrorCode.POLICY_VIOLATION,
                            "a request can create at most " + settings.maxPartitionsPerRequest() + " partitions, not "
                                    + partitions);
            List<Row> rows = new ArrayList<>();
            for (QuorumCommand.NewTopic topic : command.topics()) {
                Problem problem = tooMany != null
                        ? tooMany
                        : repeated.contains(topic.name())
                                ? invalid("the request names the topic twice")
                                : problem(topic);
                rows.add(new Row(topic.name(), TopicId.ZERO, problem));
            }
            return rows;
        }

        static List<Row> of(QuorumCommand.DeleteTopics command) {
            Set<QuorumCommand.TopicRef> repeated = repeated(command.topics());
            List<Row> rows = new ArrayList<>();
            for (QuorumCommand.TopicRef topic : command.topics()) {
                Problem problem = null;
                if (topic.name().isEmpty() == topic.topicId().isZero()) {
                    problem = invalid("name a topic either by its name or by its id");
                } else if (repeated.contains(topic)) {
                    problem = invalid("the request names the topic twice");
                }
                rows.add(new Row(topic.name(), topic.topicId(), problem));
            }
            return rows;
        }

        static List<Row> of(QuorumCommand.CreatePartitions command) {
            Set<String> repeated = repeated(
                    command.topics().stream().map(QuorumCommand.Growth::name).toList());
            List<Row> rows = new ArrayList<>();
            for (QuorumCommand.Growth growth : command.topics()) {
                Problem problem = null;
                if (repeated.contains(growth.name())) {
                    problem = invalid("the request names the topic twice");
                }
                rows.add(new Row(growth.name(), TopicId.ZERO, problem));
            }
            return rows;
        }

        /** Returns the number of partitions that the row requests; zero or negative if the request is invalid. */
        static int count(QuorumCommand.NewTopic topic, ControllerSettings settings) {
            if (!topic.assignment().isEmpty()) {
                return topic.assignment().size();
            }
            return topic.partitions() == -1 ? settings.defaultPartitions() : topic.partitions();
        }

        /** The checks of R7.80 that need no state. */
        static Problem problem(QuorumCommand.NewTopic topic) {
            String name = TopicNameRules.problem(topic.name());
            if (name != null) {
                return new Problem(ErrorCode.INVALID_TOPIC_EXCEPTION, name);
            }
            if (!topic.assignment().isEmpty()) {
                if (topic.partitions() != -1 || topic.replicationFactor() != -1) {
                    return invalid("with an assignment, partitions and replication factor must be -1");
                }
                Problem lists = ReplicaLists.problem(topic.assignment());
                if (lists != null) {
                    return lists;
                }
            } else if (topic.replicationFactor() != -1 && topic.replicationFactor() < 1) {
                return new Problem(ErrorCode.INVALID_REPLICATION_FACTOR, "a partition has at least one replica");
            } else if (topic.partitions() != -1 && topic.partitions() < 1) {
                return new Problem(ErrorCode.INVALID_PARTITIONS, "a topic has at least one partition");
            }
            String config = TopicConfigRules.problem(topic.configs());
            return config == null ? null : new Problem(ErrorCode.INVALID_CONFIG, config);
        }
    }
}
