package io.tidemark.tool.watch.judge;

import io.tidemark.common.watch.Sighting.Producer;
import io.tidemark.common.watch.Sighting.Write;
import io.tidemark.model.Quantities;
import io.tidemark.tool.watch.judge.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Gives the figures of one client that writes, and names its mistakes. */
final class WriterJudge {
    private final String client;
    private final String name;
    private final List<Seen<Write>> writes;
    private final WriterWaits waits;
    private final Fates.Fate fate;
    private final String identity;
    private final String acks;
    private final boolean idempotent;

    WriterJudge(String client, List<Seen<Write>> writes, WriterWaits waits, Fates.Fate fate, String identity) {
        this.client = client;
        this.name = Names.client(client);
        this.writes = writes;
        this.waits = waits;
        this.fate = fate;
        this.identity = identity;
        this.acks = producers()
                .mapToInt(Producer::acks)
                .filter(value -> value >= 0)
                .sorted()
                .mapToObj(Integer::toString)
                .findFirst()
                .orElse("all");
        this.idempotent = producers().allMatch(producer -> producer.producerId() >= 0);
    }

    private Stream<Producer> producers() {
        return writes.stream().map(write -> write.what().producer());
    }

    WatchReport.Writer figures() {
        return new WatchReport.Writer(
                client,
                Names.printable(writes.getLast().what().producer().software()),
                acks,
                idempotent,
                writes.stream()
                        .map(Seen::what)
                        .filter(write -> write.error() == null && write.heard())
                        .mapToLong(Write::records)
                        .sum(),
                waits.longest(),
                fate.truncated,
                fate.identified ? fate.storedTwice : null,
                fate.refused,
                fate.neverStored,
                fate.aborted,
                fate.open,
                waits.ackMs());
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        long unsafe = fate.truncated - fate.lost;
        if (!acks.equals("all")) {
            String harm = acks.equals("0")
                    ? ", so neither it nor a broker learns of a lost record"
                    : unsafe > 0
                            ? ", and " + Names.were(unsafe, "acknowledged record") + " truncated"
                            : ", so a failover can truncate acknowledged records";
            findings.add(
                    finding(Kind.ACKS, "writes with acks=" + acks + harm, "set acks=all and enable.idempotence=true"));
        }
        if (fate.lost > 0) {
            findings.add(finding(
                    Kind.LOST,
                    "writes with acks=all, but " + Names.were(fate.lost, "acknowledged record") + " truncated",
                    "give its topics three replicas and min.insync.replicas=2, and avoid unclean elections"));
        }
        String twice = Names.were(fate.storedTwice, "record") + " stored again with the same " + identity;
        if (!idempotent && (acks.equals("all") || fate.storedTwice > 0)) {
            findings.add(finding(
                    Kind.IDEMPOTENCE,
                    "has no idempotence, "
                            + (fate.storedTwice > 0 ? "and " + twice : "so a retry can store a record twice"),
                    "set enable.idempotence=true"));
        } else if (fate.storedTwice > 0) {
            findings.add(finding(
                    Kind.RESENT,
                    "is idempotent, but " + twice + ", so the application has sent them again itself",
                    "leave the retries to the producer, with a delivery.timeout.ms that outlasts a failover; to repeat work after a"
                            + " restart, use transactions"));
        }
        if (fate.neverStored > 0) {
            findings.add(
                    finding(
                            Kind.REFUSED,
                            "gave up " + Quantities.countWithCommas(fate.neverStored, "record")
                                    + " that a broker had refused with " + String.join(" or ", fate.errors),
                            "handle the error of each write, and leave retries and delivery.timeout.ms high enough for a failover"));
        }
        if (fate.neverStored == 0
                && writes.stream().allMatch(write -> write.what().error() != null)) {
            findings.add(finding(
                    Kind.REFUSED,
                    "had all its writes refused, at last with "
                            + writes.getLast().what().error(),
                    "look for that error in the program's output"));
        }
        if (fate.abandoned > 0) {
            findings.add(finding(
                    Kind.OPEN_TRANSACTION,
                    "left " + Quantities.count(fate.abandoned, "transaction") + " open for up to "
                            + Quantities.exactTime(fate.abandonedMs)
                            + ", which holds up all readers with read_committed",
                    "commit or abort on every path, and keep the same transactional.id after a restart"));
        }
        waits.finding().ifPresent(findings::add);
        return findings;
    }

    private Finding finding(Kind kind, String seen, String remedy) {
        return new Finding(kind, client, name + " " + seen, remedy);
    }

    List<String> limits() {
        List<String> limits = new ArrayList<>();
        waits.afterStop().ifPresent(limits::add);
        waits.replacedBy()
                .ifPresent(next -> limits.add(name + " wrote nothing after a failure. The new client "
                        + Names.client(next) + " counts as its successor; a fixed client.id would make that certain."));
        if (fate.untraced > 0) {
            limits.add("It is unknown whether " + name + " has given up "
                    + Quantities.countWithCommas(fate.untraced, "refused record")
                    + ": a program was stopped meanwhile, the log was compacted, or there were too many to compare.");
        }
        if (identity != null && !fate.identified) {
            limits.add("No stored record of " + name + " was seen with a " + identity
                    + ", so its copies are not counted.");
        }
        return limits;
    }
}
