package io.tidemark.quorum.ratis.judge;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A small model of Raft that makes legal histories: leaders with their logs, stale tails, and changes of the members.
 * The played members are a majority, so they may commit anything, and elect any log that has all committed entries.
 */
final class History {
    /** The controller under test, which is always a member and never leads. */
    static final int REAL = 101;

    /** An entry, and the state after it. */
    record Entry(LogEntryProto proto, ClusterImage image) {
        TermIndex position() {
            return TermIndex.valueOf(proto);
        }
    }

    record Leader(int id, long term, List<Entry> log) {
        /** Returns the number of entries that both logs begin with. */
        int shares(Leader other) {
            int count = 0;
            while (count < Math.min(log.size(), other.log.size()) && log.get(count) == other.log.get(count)) {
                count++;
            }
            return count;
        }

        /** Returns the last entry that names the members. */
        LogEntryProto members() {
            return log.stream()
                    .map(Entry::proto)
                    .filter(LogEntryProto::hasConfigurationEntry)
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
        }
    }

    private final Judge judge;
    private final IntFunction<QuorumVoter> voters;
    private final List<Leader> leaders = new ArrayList<>();
    private long term = 1;
    private int commit = -1;

    History(Judge judge, IntFunction<QuorumVoter> voters) {
        this.judge = judge;
        this.voters = voters;
        leaders.add(new Leader(REAL + 1, term, new ArrayList<>()));
        name(new Members(List.of(REAL, REAL + 1, REAL + 2), List.of()));
    }

    Leader leader() {
        return leaders.getLast();
    }

    int commit() {
        return commit;
    }

    /** Returns the latest term, after it has been raised by so much. */
    long raiseTerm(long by) {
        term += by;
        return term;
    }

    /** Elects the log of the leader so many elections ago without its last entries, as far as that is legal. */
    void elect(int ago, int dropped) {
        Leader from = leaders.get(Math.max(0, leaders.size() - 1 - ago));
        from = from.shares(leader()) > commit ? from : leader();
        List<Entry> log = from.log.subList(0, Math.max(commit + 1, from.log.size() - dropped));
        Members members = Members.of(new Leader(0, 0, log.isEmpty() ? from.log.subList(0, 1) : log).members());
        List<Integer> played =
                members.present().stream().filter(id -> id != REAL).toList();
        leaders.add(new Leader(played.get((int) (++term % played.size())), term, new ArrayList<>(log)));
        judge.tell("played " + leader().id + " is elected in term " + term + " with " + log.size() + " entries");
        name(members);
    }

    /** Takes the next step of a change, which adds or removes that member. */
    void change(int id) {
        LogEntryProto last = leader().members();
        commitUpTo((int) last.getIndex());
        Members members = Members.of(last);
        List<Integer> next = new ArrayList<>(members.present());
        if (!members.former().isEmpty()) {
            name(new Members(next, List.of()));
        } else if (!next.contains(id) || next.size() > 3 && id != leader().id) {
            if (!next.remove((Integer) id)) {
                next.add(id);
            }
            name(new Members(next.stream().sorted().toList(), members.present()));
        }
    }

    private void name(Members members) {
        RaftConfigurationProto.Builder named = RaftConfigurationProto.newBuilder();
        members.present().forEach(id -> named.addPeers(peer(id)));
        members.former().forEach(id -> named.addOldPeers(peer(id)));
        judge.knows(add(LogEntryProto.newBuilder().setConfigurationEntry(named), image()), members);
    }

    private RaftPeerProto peer(int id) {
        return RaftPeerProto.newBuilder()
                .setId(ByteString.copyFromUtf8(Integer.toString(id)))
                .setAddress(voters.apply(id).address())
                .setStartupRole(RaftPeerRole.FOLLOWER)
                .build();
    }

    /** Adds an entry that creates a topic. The entries have unequal sizes, up to more than a sector. */
    void write() {
        int index = leader().log.size();
        long own = leader().term;
        String reason = "x".repeat((int) ((index * 7 + own) % 9) * 90);
        MetadataEntry entry = new MetadataEntry(
                image().tip(),
                index,
                new MetadataEntry.Cause("CreateTopics", -1, -1, "", reason),
                List.of(new MetadataRecord.TopicCreated("t" + own + "-" + index, new TopicId(own, index))),
                new QuorumReply.Done());
        add(
                LogEntryProto.newBuilder()
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setClientId(ClientId.valueOf(new UUID(1, own)).toByteString())
                                .setCallId(index)
                                .setLogData(ByteString.copyFrom(RecordCodec.encode(entry)))),
                image().apply(index, entry));
    }

    /** Commits the entries up to that one if it is of the leader's term, and notes that in the log as Ratis does. */
    void commitUpTo(int index) {
        if (index <= commit || leader().log.get(index).proto.getTerm() != leader().term) {
            return;
        }
        for (Entry entry : leader().log.subList(commit + 1, index + 1)) {
            judge.commits(leader().id, entry.position());
            judge.applies(leader().id, entry.image);
        }
        commit = index;
        judge.tell("the entries up to " + commit + " are committed");
        add(
                LogEntryProto.newBuilder()
                        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(commit)),
                image());
    }

    private ClusterImage image() {
        List<Entry> log = leader().log;
        return log.isEmpty() ? ClusterImage.EMPTY : log.getLast().image;
    }

    private TermIndex add(LogEntryProto.Builder proto, ClusterImage image) {
        Entry entry = new Entry(
                proto.setTerm(leader().term).setIndex(leader().log.size()).build(), image);
        leader().log.add(entry);
        return entry.position();
    }
}
