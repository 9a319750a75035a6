package io.tidemark.tool.check.rules;

import static io.tidemark.common.check.Finding.Level.DANGER;
import static io.tidemark.common.check.Finding.Level.WARNING;
import static io.tidemark.model.Quantities.bytes;
import static io.tidemark.model.Quantities.count;
import static io.tidemark.model.Quantities.time;

import io.tidemark.common.check.Finding;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.node.check.ProcessFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Judges the resources of each node's process, its Java and its certificates. */
final class ProcessRules {
    /** Java's classes, code and threads, and on a broker the index's cache. They are in neither the heap nor the buffers. */
    private static final long OTHER_BYTES = 200L << 20;

    private static final int HIGHEST_SWAPPINESS = 10;

    /** A broker's jars, its index and the connections of a few hundred clients. */
    private static final int OTHER_FILES = 2_000;

    private static final int OLDEST_JAVA = 25;

    /** Every fourth version of Java gets fixes for years, and the others for six months. */
    private static final int JAVA_CYCLE = 4;

    private static final long EXPIRES_SOON_MS = TimeUnit.DAYS.toMillis(30);
    private static final long EXPIRES_NOW_MS = TimeUnit.DAYS.toMillis(7);

    private ProcessRules() {}

    static List<Finding> judge(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        for (List<NodeProfile> machine : survey.machines()) {
            machine.stream()
                    .collect(Collectors.groupingBy(
                            node -> node.process().memoryPool(), TreeMap::new, Collectors.toList()))
                    .values()
                    .forEach(pool -> findings.addAll(List.of(memory(pool), swap(pool))));
        }
        for (NodeProfile node : survey.nodes().values()) {
            findings.add(java(node));
            if (node.broker() != null) {
                findings.add(cores(node));
                findings.add(files(node, survey.image().partitionsOf(node.id()).size()));
            }
            node.certificates().forEach(certificate -> findings.add(certificate(node, certificate, survey.nowMs())));
        }
        return findings;
    }

    private static String names(List<NodeProfile> nodes) {
        return Survey.some(nodes.stream().map(Survey::name).toList());
    }

    /** A controller's messages are small, so it leaves most of its limit for buffers unused. */
    private static Finding memory(List<NodeProfile> pool) {
        long heaps = pool.stream().mapToLong(node -> node.process().heapBytes()).sum();
        long need = heaps
                + pool.stream()
                        .mapToLong(node -> OTHER_BYTES
                                + (node.broker() == null ? 0 : node.process().bufferBytes()))
                        .sum();
        ProcessFacts first = pool.get(0).process();
        String measured = bytes(heaps) + " of heap can need " + bytes(need) + " with buffers and Java, and the "
                + (first.memoryPool().isEmpty() ? "machine has " : "cgroup allows ") + bytes(first.memoryBytes()) + ".";
        return need <= first.memoryBytes()
                ? Finding.ok("memory", names(pool), measured)
                : DANGER.of(
                        "memory",
                        names(pool),
                        measured,
                        "Under load the kernel can kill a node for lack of memory.",
                        "Provide more memory, or lower -Xmx in TIDEMARK_BROKER_HEAP_OPTS or TIDEMARK_CONTROLLER_HEAP_OPTS.");
    }

    private static Finding swap(List<NodeProfile> pool) {
        ProcessFacts process = pool.get(0).process();
        String measured = process.swapBytes() <= 0
                ? "There is no swap."
                : "There are " + bytes(process.swapBytes()) + " of swap, and vm.swappiness is " + process.swappiness()
                        + ".";
        return process.swapBytes() <= 0 || process.swappiness() <= HIGHEST_SWAPPINESS
                ? Finding.ok("swap", names(pool), measured)
                : WARNING.of(
                        "swap",
                        names(pool),
                        measured,
                        "The page cache pushes the heap into swap. A garbage collection can then outlast a broker's session.",
                        "Set vm.swappiness=1, or turn swap off.");
    }

    private static Finding cores(NodeProfile broker) {
        String measured = "It may use " + count(broker.process().cores(), "core") + ".";
        return broker.process().cores() > 1
                ? Finding.ok("cores", Survey.name(broker), measured)
                : WARNING.of(
                        "cores",
                        Survey.name(broker),
                        measured,
                        "Requests and heartbeats wait behind Java's compiler, so the broker can leave ISRs under load.",
                        "Give the machine, or the limit of the container, at least two cores.");
    }

    private static Finding files(NodeProfile broker, int partitions) {
        ProcessFacts process = broker.process();
        long need = 2L * partitions + OTHER_FILES;
        String measured = "It may open " + process.mostOpenFiles() + " files, and needs about " + need + " for "
                + count(partitions, "partition") + ".";
        return need <= process.mostOpenFiles()
                ? Finding.ok("open-files", Survey.name(broker), measured)
                : WARNING.of(
                        "open-files",
                        Survey.name(broker),
                        measured,
                        "The broker must close the files of busy partitions, which costs syncs, and may refuse connections.",
                        "Raise the hard limit (ulimit -Hn, or LimitNOFILE of the unit) to "
                                + Math.max(100_000, 2 * need) + ".");
    }

    private static Finding java(NodeProfile node) {
        int java = node.process().java();
        String measured = (node.standIn() ? "It is stopped, and would run" : "It runs") + " Tidemark " + node.version()
                + " on Java " + java + ".";
        return (java - OLDEST_JAVA) % JAVA_CYCLE == 0
                ? Finding.ok("java", Survey.name(node), measured)
                : WARNING.of(
                        "java",
                        Survey.name(node),
                        measured,
                        "This version of Java gets fixes for only six months, and Tidemark was not tested on it.",
                        "Use Java 25, or the package that brings its own.");
    }

    private static Finding certificate(NodeProfile node, NodeProfile.Certificate certificate, long nowMs) {
        String subject = Survey.name(node) + ", certificate of " + certificate.listener();
        if (!certificate.problem().isEmpty()) {
            return DANGER.of(
                    "certificate",
                    subject,
                    "Its files cannot be used: " + Finding.sentence(certificate.problem()),
                    "The node cannot start with them.",
                    "Put valid files in their place, for example with tidemark cluster secure rotate.");
        }
        long leftMs = certificate.expiresMs() - nowMs;
        String measured = leftMs > 0 ? "It expires in " + time(leftMs) + "." : "It has expired.";
        return leftMs > EXPIRES_SOON_MS
                ? Finding.ok("certificate", subject, measured)
                : (leftMs > EXPIRES_NOW_MS ? WARNING : DANGER)
                        .of(
                                "certificate",
                                subject,
                                measured,
                                "Clients and other nodes refuse an expired certificate, and the node cannot start with it.",
                                "Renew it, for example with tidemark cluster secure rotate.");
    }
}
