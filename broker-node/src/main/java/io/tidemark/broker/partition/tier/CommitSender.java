package io.tidemark.broker.partition.tier;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Sends the commits of all partitions together (H7). The answers only explain a delay: the metadata tells what took effect. */
final class CommitSender {
    private record Waiting(QuorumCommand.PointerCommit commit, Consumer<String> refused) {}

    private final TierContext tier;
    private final Map<PartitionId, Waiting> waiting = new LinkedHashMap<>();
    private boolean sending;

    CommitSender(TierContext tier) {
        this.tier = tier;
    }

    /** @param refused receives the reason if the commit is not known to be accepted */
    void add(QuorumCommand.PointerCommit commit, Consumer<String> refused) {
        waiting.put(commit.id(), new Waiting(commit, refused));
    }

    void send() {
        if (sending || waiting.isEmpty()) {
            return;
        }
        List<Waiting> rows = waiting.values().stream()
                .limit(QuorumCommand.CommitPointers.MAX_ROWS)
                .toList();
        rows.forEach(row -> waiting.remove(row.commit.id()));
        Tier.Ports ports = tier.ports;
        QuorumCommand command = new QuorumCommand.CommitPointers(
                ports.brokerId(),
                ports.brokerEpoch().getAsLong(),
                rows.stream().map(Waiting::commit).toList());
        tier.atHome(ports.quorum().attempt(command)).whenComplete((answer, failure) -> {
            sending = false;
            for (int i = 0; i < rows.size(); i++) {
                refusal(answer, i).ifPresent(rows.get(i).refused);
            }
        });
        sending = true;
    }

    private static Optional<String> refusal(QuorumReply.Answer answer, int row) {
        if (answer == null) {
            return Optional.of("the controllers do not answer");
        }
        Optional<String> reason = answer.reply() instanceof QuorumReply.Rows all
                ? Optional.of(all.rows().get(row))
                        .filter(one -> one.error() != ErrorCode.NONE)
                        .map(QuorumReply.Rows.Row::message)
                : Optional.of(answer.error().toString());
        return reason.map(text -> "the controller has refused the commit: " + text);
    }
}
