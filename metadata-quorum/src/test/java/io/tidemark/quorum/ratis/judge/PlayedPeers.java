package io.tidemark.quorum.ratis.judge;

import static io.tidemark.quorum.ratis.judge.History.REAL;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.ratis.Insides;
import io.tidemark.quorum.ratis.judge.History.Entry;
import io.tidemark.quorum.ratis.judge.History.Leader;
import io.tidemark.quorum.ratis.judge.ModelDisk.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;

/**
 * Runs one real controller against peers that a {@link History} plays. Their messages go to the object that the
 * transport calls. docs/internals/simulation-quorum.md lists the steps.
 */
final class PlayedPeers implements Run {
    /** How long a call gets to reach the stalled disk before the next step. */
    private static final Duration HEAD_START = Duration.ofMillis(15);

    /** The controller stands for election only when a step says so. */
    private static final int ELECTION_MS = 3_600_000;

    private interface Call {
        /** Returns the answer in words. */
        CompletableFuture<String> make(Controller.Life life) throws Exception;
    }

    private record Message(String what, Call call) {}

    private final Site site;
    private final Judge judge;
    private final History history;
    private final Promises promises;
    private final Controller real;
    private final List<Message> made = new ArrayList<>();
    private final List<CompletableFuture<?>> unanswered = new ArrayList<>();
    private long callId;

    /** The leader of the last append, and the index behind its entries. */
    private Leader lastSent;

    private int sentUpTo;

    /** True if the next message is made but not delivered. */
    private boolean holds;

    /** True if the next step does not wait for the answer to the next message. */
    private boolean overlaps;

    PlayedPeers(Site site) {
        this.site = site;
        this.judge = site.judge();
        this.history = new History(judge, site::voter);
        this.promises = new Promises(judge);
        List<QuorumVoter> founders =
                Stream.of(REAL, REAL + 1, REAL + 2).map(site::voter).toList();
        this.real = site.controller(REAL, founders, ELECTION_MS, (life, calls) -> calls);
    }

    @Override
    public void take(Plan.Step step) {
        awaitRunning();
        int end = history.leader().log().size() - 1;
        switch (step.word(0)) {
            case "write" -> Stream.generate(() -> history).limit(step.number(1)).forEach(History::write);
            case "commit" -> history.commitUpTo(end - step.number(1));
            case "change" -> history.change(step.number(1));
            case "elect" -> history.elect(step.number(1), step.number(2));
            case "append" -> append(Math.max(0, shared() - step.number(1)), step.number(2));
            case "heartbeat" -> append(Math.max(0, end + 1 - step.number(1)), 0);
            case "snapshot" -> snapshot(history.commit() - step.number(1), step.number(2));
            case "vote" -> vote(step.number(1), history.raiseTerm(step.number(2)), Math.max(0, end - step.number(3)));
            case "stand" -> stand();
            case "hold" -> holds = true;
            case "overlap" -> overlaps = true;
            case "again" -> again(step.number(1));
            case "purge" ->
                deliver(new Message(
                        "the controller takes a snapshot",
                        life -> answer(Insides.takeSnapshot(life.server) ? "done" : "failed")));
            case "disk" -> disk(Health.valueOf(step.word(1).toUpperCase(Locale.ROOT)));
            case "kill", "power" -> real.crash(step.word(0).equals("power"), step.number(1));
            default -> throw new IllegalArgumentException("unknown step " + step.word(0));
        }
        if (unanswered.isEmpty()) {
            checkMembers();
        }
        promises.checkVotes();
    }

    /** A healthy controller must follow a leader that sends what it lacks, also after a last loss of power. */
    @Override
    public void finish() {
        awaitRunning();
        real.life().disk.crashAfter(-1);
        disk(Health.HEALTHY);
        holds = false;
        overlaps = false;
        awaitRunning();
        history.raiseTerm(Math.max(0, real.division().getInfo().getCurrentTerm() - history.raiseTerm(0)));
        history.elect(0, 0);
        history.write();
        history.commitUpTo(history.leader().log().size() - 1);
        judge.expect("a healthy controller follows", this::catchUp, () -> "the controller does not apply the log");
        checkMembers();
        promises.checkVotes();
        real.crash(true, 0);
        awaitRunning();
    }

    private boolean catchUp() {
        awaitRunning();
        RaftServer.Division division = real.division();
        if (division != null && division.getInfo().getLastAppliedIndex() >= history.commit()) {
            return true;
        }
        if (division != null && division.getInfo().getCurrentTerm() > history.raiseTerm(0)) {
            history.raiseTerm(1);
            history.elect(0, 0);
        }
        append(shared(), Integer.MAX_VALUE);
        return false;
    }

    private void awaitRunning() {
        while (!real.runs()) {
            real.start();
            judge.expect(
                    "every crash image starts",
                    () -> real.life().server != null || !real.runs(),
                    () -> "the controller waits for others");
            if (real.runs()) {
                unanswered.clear();
                promises.checkLog(real.division());
                checkMembers();
            }
        }
    }

    private void checkMembers() {
        judge.look(real).ifPresent(doubt -> judge.broken(doubt.promise(), doubt.how()));
    }

    private void disk(Health health) {
        judge.tell("the disk is " + health.name().toLowerCase(Locale.ROOT));
        real.life().disk.set(health);
        if (!health.blocks()) {
            awaitAnswers();
        }
    }

    /** Returns how many entries the controller shares with the leader, which a real leader finds by trial. */
    private int shared() {
        RaftServer.Division division = real.division();
        List<Entry> log = history.leader().log();
        int count = log.size();
        if (real.life().disk.health().blocks()) {
            // A stalled sync may hold the lock of the log.
            return Math.min(count, lastSent == null ? 0 : Math.min(sentUpTo, lastSent.shares(history.leader())));
        }
        try {
            SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
            while (count > (snapshot == null ? 0 : snapshot.getIndex() + 1)
                    && !division.getRaftLog().contains(log.get(count - 1).position())) {
                count--;
            }
        } catch (RuntimeException e) {
            judge.tell("the controller has ended meanwhile");
        }
        return count;
    }

    private void append(int first, int most) {
        Leader leader = history.leader();
        List<Entry> entries = leader.log().stream().skip(first).limit(most).toList();
        AppendEntriesRequestProto.Builder builder = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(leader.id()))
                .setLeaderTerm(leader.term())
                .setLeaderCommit(history.commit())
                .addAllEntries(entries.stream().map(Entry::proto).toList());
        if (first > 0) {
            builder.setPreviousLog(leader.log().get(first - 1).position().toProto());
        }
        AppendEntriesRequestProto request = builder.build();
        if (!entries.isEmpty()) {
            lastSent = leader;
            sentUpTo = first + entries.size();
        }
        String what = entries.isEmpty()
                ? "a heartbeat after entry " + (first - 1)
                : "the entries " + first + " to " + (first + entries.size() - 1);
        send(new Message("term " + leader.term() + " sends " + what, life -> {
            long promised = promises.hears(leader);
            return life.calls.appendEntriesAsync(request).thenApply(reply -> {
                if (life.runs() && reply.getResult() == AppendResult.SUCCESS && reply.getMatchIndex() >= 0) {
                    promises.confirms(leader.term(), reply.getMatchIndex(), promised);
                }
                return words(reply);
            });
        }));
    }

    private static String words(AppendEntriesReplyProto reply) {
        return switch (reply.getResult()) {
            case SUCCESS -> "confirmed";
            case NOT_LEADER -> "refused, the term is " + reply.getTerm();
            default -> "refused, it wants entry " + reply.getNextIndex();
        };
    }

    /** Like Ratis, the leader sends its present members with each part, not those at the snapshot's index. */
    private void snapshot(int index, int parts) {
        if (index < 0) {
            return;
        }
        Leader leader = history.leader();
        TermIndex last = leader.log().get(index).position();
        byte[] bytes = SnapshotCodec.encode(leader.log().get(index).image());
        String requestId = "request-" + callId++;
        for (int part = 0; part < parts; part++) {
            int from = bytes.length * part / parts;
            boolean done = part == parts - 1;
            InstallSnapshotRequestProto request = InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(header(leader.id()).toBuilder().clearCallId())
                    .setLeaderTerm(leader.term())
                    .setLastRaftConfigurationLogEntryProto(
                            leader.members().toBuilder().clearTerm())
                    .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                            .setRequestId(requestId)
                            .setRequestIndex(part)
                            .setTermIndex(last.toProto())
                            .setTotalSize(bytes.length)
                            .setDone(done)
                            .addFileChunks(FileChunkProto.newBuilder()
                                    .setFilename("sm/" + KeyframeFile.nameOf(last.getTerm(), index))
                                    .setFileDigest(
                                            ByteString.copyFrom(HexFormat.of().parseHex(KeyframeFile.md5(bytes))))
                                    .setChunkIndex(part)
                                    .setOffset(from)
                                    .setData(ByteString.copyFrom(bytes, from, bytes.length * (part + 1) / parts - from))
                                    .setDone(done)))
                    .build();
            String what = "part " + (part + 1) + " of " + parts + " of the snapshot at " + index;
            send(new Message("term " + leader.term() + " sends " + what, life -> {
                long promised = promises.hears(leader);
                InstallSnapshotResult result =
                        life.calls.installSnapshot(request).getResult();
                boolean has = result == InstallSnapshotResult.ALREADY_INSTALLED
                        || done && result == InstallSnapshotResult.SUCCESS;
                if (life.runs() && has) {
                    promises.confirms(leader.term(), index, promised);
                }
                return answer(result.name().toLowerCase(Locale.ROOT).replace('_', ' '));
            }));
        }
    }

    private void vote(int candidate, long term, int lastIndex) {
        TermIndex last = history.leader().log().get(lastIndex).position();
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(candidate))
                .setCandidateTerm(term)
                .setCandidateLastEntry(last.toProto())
                .build();
        if (last.getTerm() < term) {
            send(new Message(candidate + " asks for a vote in term " + term + " with entry " + lastIndex, life -> {
                boolean granted =
                        life.calls.requestVote(request).getServerReply().getSuccess();
                if (life.runs() && granted) {
                    promises.votes(term, candidate, last);
                }
                return answer(granted ? "granted" : "refused");
            }));
        }
    }

    /** No played peer listens, so the controller raises its term and votes for itself in vain. */
    private void stand() {
        Leader leader = history.leader();
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(leader.id()))
                .setLeaderLastEntry(leader.log().getLast().position().toProto())
                .build();
        send(new Message(
                "term " + leader.term() + " hands over",
                life -> answer(
                        life.calls.startLeaderElection(request).getServerReply().getSuccess() ? "stands" : "refused")));
    }

    private static CompletableFuture<String> answer(String words) {
        return CompletableFuture.completedFuture(words);
    }

    private RaftRpcRequestProto header(int from) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(Integer.toString(from)))
                .setReplyId(ByteString.copyFromUtf8(Integer.toString(REAL)))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(site.group()))
                .setCallId(callId++)
                .build();
    }

    private void send(Message message) {
        made.add(message);
        if (!holds) {
            deliver(message);
        }
        holds = false;
    }

    private void again(int ago) {
        if (ago < made.size()) {
            Message message = made.get(made.size() - 1 - ago);
            deliver(new Message("late: " + message.what, message.call));
        }
    }

    private void deliver(Message message) {
        Controller.Life life = real.life();
        if (!life.runs()) {
            return;
        }
        judge.tell(message.what);
        Supplier<CompletableFuture<String>> call = () -> {
            try {
                return message.call.make(life);
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        };
        CompletableFuture<?> answered = CompletableFuture.supplyAsync(call, Controller.THREADS)
                .thenCompose(answer -> answer)
                .whenComplete((words, failure) -> {
                    if (life.runs()) {
                        judge.tell("    " + message.what + ": " + (failure == null ? words : failure.getCause()));
                    }
                });
        unanswered.add(answered);
        if (life.disk.health().blocks()) {
            judge.within(HEAD_START, answered::isDone);
        } else if (!overlaps) {
            awaitAnswers();
        }
        overlaps = false;
    }

    private void awaitAnswers() {
        judge.expect(
                "every call is answered",
                () -> !real.runs() || unanswered.stream().allMatch(CompletableFuture::isDone),
                () -> "the controller leaves a call unanswered, although its disk works");
        unanswered.clear();
    }
}
