package io.tidemark.broker.scenario;

import io.tidemark.broker.core.replica.EpochQuery;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.core.replica.ReadVerdict;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import java.util.Locale;

/** Implements the verbs of clients: producing, consuming, offsets, and deletion of records. */
final class ClientVerbs {
    private final Cluster cluster;

    ClientVerbs(Cluster cluster) {
        this.cluster = cluster;
    }

    private Copy copy(Command command) {
        return cluster.process(command.broker(0)).copy(command.integer("p", 0));
    }

    void produce(Command command) {
        String acks = command.requiredWord("acks", "all", "1", "0");
        List<String> values = command.arguments().size() > 1
                ? command.arguments().subList(1, command.arguments().size())
                : null;
        int count = values == null ? command.integer("batch", 1) : values.size();
        RecordText.Sequenced by = command.has("pid")
                ? new RecordText.Sequenced(
                        command.number("pid", 0), (short) command.integer("epoch", 0), command.integer("seq", 0))
                : null;
        long token = cluster.newToken();
        String name = cluster.newName('p');
        cluster.awaits(token, name);
        copy(command)
                .produce(
                        token,
                        (short) (acks.equals("all") ? -1 : Integer.parseInt(acks)),
                        cluster.now() + command.number("timeout", 120_000),
                        new Copy.Payload(count, values, by));
        sayIfWaiting(token, name);
    }

    private void sayIfWaiting(long token, String name) {
        if (cluster.waits(token)) {
            cluster.out().say("%s waits", name);
        }
    }

    /** Prints no single answers, and only the last high watermark. */
    void append(Command command) {
        Copy leader = copy(command);
        long from = leader.log().stagedEndOffset();
        int count = Math.toIntExact(command.number("count", 1));
        List<String> said = cluster.out().during(() -> {
            for (int i = 0; i < count; i++) {
                long token = cluster.newToken();
                cluster.awaits(token, "append");
                leader.produce(token, (short) 1, Long.MAX_VALUE, new Copy.Payload(1, null, null));
            }
        });
        if (said.stream().anyMatch(line -> line.startsWith("append: ") && !line.startsWith("append: NONE"))) {
            throw new ScenarioException("not accepted: " + said);
        }
        said.removeIf(line -> line.startsWith("append: "));
        String last = null;
        for (String line : List.copyOf(said)) {
            if (line.contains(": HW ")) {
                last = line;
                said.remove(line);
            }
        }
        cluster.out().say("append %d: %d..%d", command.broker(0), from, from + count - 1);
        cluster.out().sayAll(said);
        if (last != null) {
            cluster.out().say("%s", last);
        }
    }

    void consume(Command command) {
        Copy leader = copy(command);
        command.required("from");
        long from = command.number("from", 0);
        ReadVerdict read = leader.read(
                new Fetch.OfConsumer(command.integer("epoch", -1), from, command.integer("after", -1), false));
        String answer;
        if (read instanceof ReadVerdict.Allowed allowed) {
            answer = RecordText.of(leader.read(from, allowed.limit(), Integer.MAX_VALUE)) + " HW="
                    + allowed.highWatermark();
        } else if (read instanceof ReadVerdict.Diverges diverges) {
            answer = "diverges " + diverges.epoch() + ":" + diverges.endOffset();
        } else {
            answer = ((ReadVerdict.Refused) read).error().name();
        }
        cluster.out().say("consume %d from %d = %s", command.broker(0), from, answer);
    }

    void offset(Command command) {
        OffsetQuery.Bound bound =
                OffsetQuery.Bound.valueOf(command.word(1, "latest", "earliest").toUpperCase(Locale.ROOT));
        OffsetQuery.Answer found = copy(command).offset(new OffsetQuery(-1, bound, !command.says(2, "follower")));
        cluster.out()
                .say(
                        "offset %d %s = %s",
                        command.broker(0),
                        command.argument(1),
                        found.error() == ErrorCode.NONE ? found.offset() + "@" + found.leaderEpoch() : found.error());
    }

    void epochEnd(Command command) {
        command.required("of");
        EpochQuery.Answer found =
                copy(command).epochEnd(new EpochQuery(command.integer("le", -1), command.integer("of", -1)));
        cluster.out()
                .say(
                        "epoch-end %d of %s = %s",
                        command.broker(0),
                        command.required("of"),
                        found.error() == ErrorCode.NONE ? found.epoch() + ":" + found.endOffset() : found.error());
    }

    void deleteRecords(Command command) {
        long token = cluster.newToken();
        String name = cluster.newName('d');
        command.required("upto");
        cluster.awaits(token, name);
        copy(command)
                .step(new ReplicaEvent.RecordsGivenUp(
                        token, command.number("upto", -1), cluster.now() + command.number("timeout", 10_000)));
        sayIfWaiting(token, name);
    }
}
