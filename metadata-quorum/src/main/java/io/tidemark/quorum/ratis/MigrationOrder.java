package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.core.Migration;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Orders the controllers to carry out the {@link Migration}. It may be repeated after any interruption.
 *
 * @param known some controllers of the quorum
 * @param identity empty for a plain port
 */
public record MigrationOrder(
        List<QuorumVoter> known, String clusterId, QuorumRpc rpc, Optional<NodeIdentity> identity) {
    private static final long ANSWER_MS = 5_000;

    /**
     * Retries until the cluster is migrated, and returns what has happened, a sentence each. Throws IOException with the
     * last obstacle when the patience ends.
     *
     * @param waiting receives the obstacle every few seconds
     */
    public List<String> give(Duration patience, Consumer<String> waiting) throws IOException {
        List<String> report = new ArrayList<>();
        try (QuorumAdmin quorum = new QuorumAdmin(known, clusterId, rpc, identity, patience.toMillis())) {
            quorum.reportWaitsTo(waiting);
            return quorum.decide(members -> {
                if (MetadataLevel.needsMigration(members.level())) {
                    attempt(quorum, members, report);
                }
                // The report of an attempt whose answer was lost holds too.
                return report.isEmpty() ? List.of("the metadata needs no migration") : report;
            });
        }
    }

    private void attempt(QuorumAdmin quorum, QuorumQuery.MembersAnswer members, List<String> report)
            throws IOException {
        Map<Integer, Integer> levels = new TreeMap<>();
        report.clear();
        for (QuorumVoter voter : QuorumAdmin.voters(members)) {
            try (ControllerClient client =
                    new ControllerClient(voter, List.of(voter), clusterId, rpc, identity, ANSWER_MS)) {
                levels.put(
                        voter.id(),
                        QueryCodec.decodeLevels(client.ask(new QuorumQuery.Levels()))
                                .latest());
                if (voter.id() == members.leaderId()) {
                    ClusterImage image = QueryCodec.decodeStatus(client.ask(new QuorumQuery.Status()))
                            .image();
                    Migration.deletedDefault(image).ifPresent(report::add);
                }
            } catch (IOException | QueryCodec.QueryFailedException e) {
                throw new IOException(
                        "controller " + voter.id() + " does not tell which metadata levels it reads ("
                                + ControllerClient.firstLine(e) + "); start it with this version",
                        e);
            }
        }
        List<String> old = MetadataLevel.nodesBelow(MetadataLevel.LOWEST, levels, Map.of());
        if (!old.isEmpty()) {
            // An old active controller would refuse in its own words.
            throw new IOException(
                    "stop the cluster first, because these run an old release: " + String.join(", ", old));
        }
        report.add("migrated the metadata from level " + members.level() + " to level " + MetadataLevel.LOWEST);
        QuorumCommand order =
                new QuorumCommand.FinalizeLevel(MetadataLevel.FEATURE, MetadataLevel.LOWEST, levels, false, "migrate");
        if (quorum.submit(order) instanceof QuorumReply.Refused refused) {
            throw new IOException(refused.message());
        }
    }
}
