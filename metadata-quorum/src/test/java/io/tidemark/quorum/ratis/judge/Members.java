package io.tidemark.quorum.ratis.judge;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The members of a quorum.
 *
 * @param former the members before the change that is in progress; empty if none is
 */
record Members(List<Integer> present, List<Integer> former) {
    static Members of(LogEntryProto entry) {
        return new Members(
                ids(entry.getConfigurationEntry().getPeersList().stream()),
                ids(entry.getConfigurationEntry().getOldPeersList().stream()));
    }

    static Members of(RaftConfiguration members) {
        return new Members(
                ids(members.getCurrentPeers().stream().map(RaftPeer::getRaftPeerProto)),
                ids(members.getPreviousPeers().stream().map(RaftPeer::getRaftPeerProto)));
    }

    private static List<Integer> ids(Stream<RaftPeerProto> peers) {
        return peers.map(peer -> Integer.valueOf(peer.getId().toStringUtf8()))
                .sorted()
                .toList();
    }

    boolean haveMajorityIn(Set<Integer> ids) {
        return Stream.of(present, former)
                .allMatch(group -> group.isEmpty()
                        || 2 * group.stream().filter(ids::contains).count() > group.size());
    }

    @Override
    public String toString() {
        return former.isEmpty() ? present.toString() : former + " becoming " + present;
    }
}
