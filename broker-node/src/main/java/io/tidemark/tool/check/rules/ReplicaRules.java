package io.tidemark.tool.check.rules;

import static io.tidemark.common.check.Finding.Level.DANGER;
import static io.tidemark.common.check.Finding.Level.WARNING;
import static io.tidemark.model.Quantities.count;
import static io.tidemark.model.Quantities.time;

import io.tidemark.common.check.Finding;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.quorum.status.UnheededFiles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Judges what the loss of one broker or one machine would cost: topics, the quorum, and whether a backup would remain. */
final class ReplicaRules {
    private static final int SAFE_REPLICAS = 3;
    private static final String MORE_REPLICAS =
            "Reassign its partitions to three brokers, and set min.insync.replicas=2.";

    private ReplicaRules() {}

    /** A weakness of a partition. */
    private enum Weakness {
        ONE_REPLICA(DANGER, "has one replica.", "The loss of one broker's disk loses its records.", MORE_REPLICAS),
        ONE_MACHINE(
                DANGER,
                "has all its replicas on one machine.",
                "The loss of that machine loses its records.",
                "Run each broker on a machine of its own."),
        COMMITS_ON_ONE_MACHINE(
                DANGER,
                "has enough replicas on one machine to meet its min ISR.",
                "While the others are down or lag, that machine acknowledges records alone, and its loss then loses them.",
                "Run each broker on a machine of its own, or give the brokers of one machine the same broker.rack"
                        + " and set min.insync.racks=2."),
        MIN_ISR_OF_ONE(
                DANGER,
                "has a min ISR of 1.",
                "While its followers lag, the leader acknowledges records alone, and its loss then loses them.",
                "Give the topic three replicas, and set min.insync.replicas=2."),
        NO_SPARE_REPLICA(
                WARNING,
                "has no more replicas than its min ISR.",
                "Every stop of one of its brokers stops the writes with acks=all.",
                "Give the topic one more replica than its min.insync.replicas, such as three for a min ISR of 2."),
        NO_SPARE_MACHINE(
                WARNING,
                "has several replicas on one machine.",
                "The loss of that machine stops the writes with acks=all.",
                "Run each broker on a machine of its own, or give the brokers of one machine the same broker.rack.");

        private final Finding.Level level;
        private final String fact;
        private final String consequence;
        private final String remedy;

        Weakness(Finding.Level level, String fact, String consequence, String remedy) {
            this.level = level;
            this.fact = fact;
            this.consequence = consequence;
            this.remedy = remedy;
        }
    }

    static List<Finding> judge(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        if (!survey.nodes().isEmpty()) {
            findings.add(quorum(survey));
        }
        survey.controllers()
                .min(Comparator.comparingInt(one -> Math.min(one.replicationFactor() - 1, one.minIsr())))
                .ifPresent(controller -> findings.add(defaults(survey, controller)));
        findings.addAll(internalTopics(survey));
        UnheededFiles.of(survey.image())
                .forEach(warning -> findings.add(WARNING.of(
                        "node-files",
                        "the nodes' files",
                        Character.toUpperCase(warning.charAt(0)) + warning.substring(1) + ".",
                        "A node does not behave as its file says.",
                        "Make the files and the cluster's settings agree.")));
        if (survey.image().topics().isEmpty()) {
            findings.addAll(brokersOnOneMachine(survey));
        } else {
            findings.addAll(topics(survey));
            findings.add(backup(survey));
        }
        return findings;
    }

    /** Returns the most of these nodes that share a machine. */
    private static List<Integer> mostOnOneMachine(Survey survey, List<Integer> ids) {
        return Collections.max(
                ids.stream()
                        .collect(Collectors.groupingBy(survey::machineOf, TreeMap::new, Collectors.toList()))
                        .values(),
                Comparator.comparingInt(List::size));
    }

    private static Finding quorum(Survey survey) {
        int all = survey.controllerIds().size();
        List<Integer> together = mostOnOneMachine(survey, survey.controllerIds());
        if (all - together.size() > all / 2) {
            return Finding.ok(
                    "quorum", count(all, "controller"), "A majority remains after the loss of any known machine.");
        }
        return DANGER.of(
                "quorum",
                count(all, "controller"),
                together.size() > 1
                        ? "The controllers " + Survey.some(together) + " run on one machine."
                        : "The loss of one controller leaves no majority.",
                "Without a majority no leader is elected, and committed metadata can be lost with the machine.",
                "Run three or five controllers, each on another machine.");
    }

    private static Finding defaults(Survey survey, NodeProfile.Controller controller) {
        String stored = survey.image().topicConfig("", "min.insync.replicas");
        int replicas = Math.min(controller.replicationFactor(), Math.max(1, brokers(survey)));
        int minIsr =
                stored != null ? Integer.parseInt(stored.strip()) : replicas < SAFE_REPLICAS ? 1 : controller.minIsr();
        String measured = "A new topic gets " + count(replicas, "replica") + " and a min ISR of " + minIsr + ".";
        return minIsr > 1 && replicas > minIsr
                ? Finding.ok("topic-defaults", "new topics", measured)
                : WARNING.of(
                        "topic-defaults",
                        "new topics",
                        measured,
                        "The loss of one broker can " + (minIsr > 1 ? "stop the writes to" : "lose records of")
                                + " such a topic.",
                        "Run three brokers or more, and leave default.replication.factor and min.insync.replicas unset.");
    }

    private static int brokers(Survey survey) {
        return Math.max(survey.brokers().size(), survey.image().brokers().size());
    }

    /** Judges the internal topics that do not exist yet. The others count like all topics. */
    private static List<Finding> internalTopics(Survey survey) {
        Map<String, Integer> factors = new TreeMap<>();
        survey.brokers()
                .forEach(broker -> broker.broker()
                        .internalFactors()
                        .forEach((topic, factor) -> factors.merge(topic, factor, Math::min)));
        factors.keySet().removeIf(topic -> survey.image().topic(topic) != null);
        int brokers = brokers(survey);
        List<Finding> findings = new ArrayList<>();
        factors.forEach((topic, factor) -> {
            if (factor < SAFE_REPLICAS || factor > brokers) {
                findings.add(WARNING.of(
                        "internal-topic",
                        topic,
                        "It will get " + count(factor, "replica") + ", and " + count(brokers, "broker")
                                + (brokers == 1 ? " is" : " are") + " known.",
                        factor > brokers
                                ? "It cannot be created, so the groups, transactions or queues that need it do not work."
                                : "The loss of one broker can lose or stop the groups, transactions or queues that need it.",
                        "Run at least three brokers with " + DefaultReplicas.KEYS_OF_INTERNAL.get(topic) + "=3."));
            }
        });
        return findings;
    }

    /** Before there are topics, the brokers show where replicas will lie. */
    private static List<Finding> brokersOnOneMachine(Survey survey) {
        return survey.machines().stream()
                .map(nodes -> nodes.stream()
                        .filter(node -> node.broker() != null)
                        .map(NodeProfile::id)
                        .toList())
                .filter(ids -> ids.size() > 1)
                .map(ids -> WARNING.of(
                        "replicas",
                        "brokers " + Survey.some(ids),
                        "They run on one machine.",
                        "A partition can get several replicas there, which fail together.",
                        Weakness.NO_SPARE_MACHINE.remedy))
                .toList();
    }

    private static List<Finding> topics(Survey survey) {
        Map<Weakness, Set<String>> weak = new EnumMap<>(Weakness.class);
        for (TopicState topic : survey.image().topics().values()) {
            topic.partitions().stream()
                    .flatMap(partition -> weaknesses(survey, partition).stream())
                    .forEach(one ->
                            weak.computeIfAbsent(one, none -> new TreeSet<>()).add(topic.name()));
        }
        if (weak.isEmpty()) {
            return List.of(Finding.ok(
                    "replicas",
                    count(survey.image().topics().size(), "topic"),
                    "The loss of one broker or known machine loses no record, and stops no write."));
        }
        return weak.entrySet().stream()
                .map(entry -> entry.getKey()
                        .level
                        .of(
                                "replicas",
                                (entry.getValue().size() == 1 ? "topic " : "topics ") + Survey.some(entry.getValue()),
                                (entry.getValue().size() == 1 ? "A partition " : "In each, a partition ")
                                        + entry.getKey().fact,
                                entry.getKey().consequence,
                                entry.getKey().remedy))
                .toList();
    }

    /** Judges the number of replicas apart from their machines, so that one remedy does not hide the need for another. */
    private static List<Weakness> weaknesses(Survey survey, PartitionState partition) {
        int replicas = partition.replicas().size();
        if (replicas == 1) {
            return List.of(Weakness.ONE_REPLICA);
        }
        List<Weakness> found = new ArrayList<>();
        List<Integer> most = mostOnOneMachine(survey, partition.replicas());
        int together = most.size();
        if (together == replicas) {
            found.add(Weakness.ONE_MACHINE);
        } else if (together > 1 && partition.racks().withWaiver(0, 0).isEnough(most, partition.minIsr())) {
            found.add(Weakness.COMMITS_ON_ONE_MACHINE);
        } else if (together > 1 && replicas - together < partition.minIsr()) {
            found.add(Weakness.NO_SPARE_MACHINE);
        }
        if (partition.minIsr() == 1) {
            found.add(Weakness.MIN_ISR_OF_ONE);
        } else if (replicas <= partition.minIsr()) {
            found.add(Weakness.NO_SPARE_REPLICA);
        }
        return found;
    }

    private static Finding backup(Survey survey) {
        LastBackup last = survey.image().backups().last();
        String measured = last == null
                ? "It has no backup."
                : "Its last backup is " + time(last.ageMs(survey.nowMs())) + " old"
                        + (last.complete() ? "." : ", and incomplete.");
        return last != null && last.complete() && !last.isOverdue(survey.nowMs())
                ? Finding.ok("backup", "the cluster", measured)
                : WARNING.of(
                        "backup",
                        "the cluster",
                        measured,
                        "Replicas do not protect against a wrong deletion, or against the loss of all machines.",
                        "Keep tidemark backup create LOCATION --every 5m running, and watch its output.");
    }
}
