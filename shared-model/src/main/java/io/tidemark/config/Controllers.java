package io.tidemark.config;

import java.util.ArrayList;
import java.util.List;

/**
 * The controllers that a node's file names: all of them with their ids ({@code controller.quorum.voters}), or addresses
 * of some, from which the node learns the others ({@code controller.quorum.bootstrap.servers}).
 */
final class Controllers {
    private static final String VOTERS = "controller.quorum.voters";
    private static final String SERVERS = "controller.quorum.bootstrap.servers";

    private Controllers() {}

    /** For a broker; at least one unless there is a problem. */
    static List<QuorumVoter> ofBroker(ConfigReader reader) {
        List<QuorumVoter> servers = servers(reader);
        List<QuorumVoter> voters = voters(reader);
        if (reader.text(VOTERS).isEmpty() && reader.text(SERVERS).isEmpty()) {
            reader.problem(VOTERS + " and " + SERVERS + " are missing: one of them must say where the controllers are");
        }
        return voters.isEmpty() ? servers : voters;
    }

    /** For a controller, which is among them. */
    static List<QuorumVoter> ofController(ConfigReader reader, int nodeId) {
        List<QuorumVoter> servers = servers(reader);
        List<QuorumVoter> voters = voters(reader);
        if (!reader.text(VOTERS).isEmpty()) {
            if (!voters.isEmpty() && voters.stream().noneMatch(voter -> voter.id() == nodeId)) {
                reader.problem(VOTERS + " does not name this controller, node.id = " + nodeId);
            }
            return voters;
        }
        Listener own = Listeners.ofController(reader);
        if (own == null) {
            reader.problem(VOTERS + " is missing, and listeners has none of controller.listener.names: one of them must"
                    + " say where this controller listens");
            return List.of();
        }
        QuorumVoter self = new QuorumVoter(nodeId, own.host(), own.port());
        try {
            reachable(reader, own.host().isEmpty() ? List.of() : List.of(self));
        } catch (IllegalArgumentException e) {
            reader.problem("listeners: " + e.getMessage());
        }
        List<QuorumVoter> all = new ArrayList<>(List.of(self));
        servers.stream()
                .filter(server -> !server.address().equals(self.address()))
                .forEach(all::add);
        return List.copyOf(all);
    }

    private static List<QuorumVoter> voters(ConfigReader reader) {
        return reader.text(VOTERS).isEmpty()
                ? List.of()
                : reader.value(VOTERS, List.<QuorumVoter>of(), text -> reachable(reader, QuorumVoter.parseList(text)));
    }

    private static List<QuorumVoter> servers(ConfigReader reader) {
        return reader.text(SERVERS).isEmpty()
                ? List.of()
                : reader.value(SERVERS, List.<QuorumVoter>of(), text -> reachable(reader, QuorumVoter.unnamed(text)));
    }

    /** The other transport accepts every name. */
    private static List<QuorumVoter> reachable(ConfigReader reader, List<QuorumVoter> controllers) {
        return reader.peek("quorum.rpc").equals("netty") ? controllers : QuorumVoter.withValidHosts(controllers);
    }
}
