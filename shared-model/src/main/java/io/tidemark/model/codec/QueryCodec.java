package io.tidemark.model.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.model.codec.proto.CompareClocksP;
import io.tidemark.model.codec.proto.DoneP;
import io.tidemark.model.codec.proto.HeartbeatAnswerP;
import io.tidemark.model.codec.proto.HeartbeatP;
import io.tidemark.model.codec.proto.HistoryAnswerP;
import io.tidemark.model.codec.proto.IndexedEntryP;
import io.tidemark.model.codec.proto.KeyframeRefP;
import io.tidemark.model.codec.proto.LargeAnswerP;
import io.tidemark.model.codec.proto.LevelsAnswerP;
import io.tidemark.model.codec.proto.MemberP;
import io.tidemark.model.codec.proto.MembersAnswerP;
import io.tidemark.model.codec.proto.PollAnswerP;
import io.tidemark.model.codec.proto.PollP;
import io.tidemark.model.codec.proto.QuorumIdentityP;
import io.tidemark.model.codec.proto.QuorumQueryAnswerP;
import io.tidemark.model.codec.proto.QuorumQueryP;
import io.tidemark.model.codec.proto.ReadHistoryP;
import io.tidemark.model.codec.proto.ReadPartP;
import io.tidemark.model.codec.proto.RecoveryP;
import io.tidemark.model.codec.proto.StatusAnswerP;
import io.tidemark.model.codec.proto.StoredEntryP;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes and decodes the queries to a controller and their answers. */
public final class QueryCodec {
    /** A note is never longer than this, so longer answers are not parsed twice. */
    private static final int MAX_NOTE_BYTES = 64;

    /** Above the longest query, which is a part of a report of loads. */
    private static final int MAX_QUERY_BYTES = 64 * 1024;

    private QueryCodec() {}

    /** Thrown if the controller had no answer; the message is the controller's reason. */
    public static final class QueryFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public QueryFailedException(String message) {
            super(message);
        }
    }

    public static byte[] encode(QuorumQuery query) {
        QuorumQueryP.Builder builder = QuorumQueryP.newBuilder();
        if (query instanceof QuorumQuery.Heartbeat heartbeat) {
            builder.setHeartbeat(HeartbeatP.newBuilder()
                    .setBroker(heartbeat.brokerId())
                    .setEpoch(heartbeat.brokerEpoch())
                    .setMetadataIndex(heartbeat.metadataIndex())
                    .setWantFence(heartbeat.wantFence())
                    .setWantShutDown(heartbeat.wantShutDown()));
        } else if (query instanceof QuorumQuery.Poll poll) {
            builder.setPoll(PollP.newBuilder()
                    .setNextIndex(poll.nextIndex())
                    .setWaitMs(poll.waitMs())
                    .setMaxBytes(poll.maxBytes())
                    .setKnownQuorum(poll.knownQuorum()));
        } else if (query instanceof QuorumQuery.ReadHistory read) {
            builder.setReadHistory(
                    ReadHistoryP.newBuilder().setFromIndex(read.fromIndex()).setMaxBytes(read.maxBytes()));
        } else if (query instanceof QuorumQuery.ReadKeyframe read) {
            builder.setReadKeyframe(read.index());
        } else if (query instanceof QuorumQuery.ReadPart read) {
            builder.setReadPart(ReadPartP.newBuilder().setId(read.id()).setOffset(read.offset()));
        } else if (query instanceof QuorumQuery.Members) {
            builder.setMembers(DoneP.getDefaultInstance());
        } else if (query instanceof QuorumQuery.Load load) {
            builder.setLoad(BalanceCodec.of(load));
        } else if (query instanceof QuorumQuery.Balance) {
            builder.setBalance(DoneP.getDefaultInstance());
        } else if (query instanceof QuorumQuery.Levels) {
            builder.setLevels(DoneP.getDefaultInstance());
        } else if (query instanceof QuorumQuery.Compare compare) {
            builder.setCompare(StampCodec.of(compare.stamp()));
        } else if (query instanceof QuorumQuery.Clocks clocks) {
            builder.setClocks(CompareClocksP.newBuilder()
                    .setBroker(clocks.brokerId())
                    .setClocks(ClockCodec.of(clocks.readings())));
        } else if (query instanceof QuorumQuery.ClusterId) {
            builder.setClusterId(DoneP.getDefaultInstance());
        } else {
            builder.setStatus(DoneP.getDefaultInstance());
        }
        return builder.build().toByteArray();
    }

    /** Throws {@link UnreadableException} for damage and for a kind that this version does not know. */
    public static QuorumQuery decodeQuery(byte[] bytes) {
        if (bytes.length > MAX_QUERY_BYTES) {
            throw new UnreadableException("a query of " + bytes.length + " bytes does not come from Tidemark");
        }
        QuorumQueryP query = Protos.message(QuorumQueryP.parser(), bytes, "a query");
        return switch (query.getKindCase()) {
            case HEARTBEAT ->
                new QuorumQuery.Heartbeat(
                        query.getHeartbeat().getBroker(),
                        query.getHeartbeat().getEpoch(),
                        query.getHeartbeat().getMetadataIndex(),
                        query.getHeartbeat().getWantFence(),
                        query.getHeartbeat().getWantShutDown());
            case POLL ->
                new QuorumQuery.Poll(
                        query.getPoll().getNextIndex(),
                        query.getPoll().getWaitMs(),
                        query.getPoll().getMaxBytes(),
                        query.getPoll().getKnownQuorum());
            case STATUS -> new QuorumQuery.Status();
            case READ_HISTORY ->
                new QuorumQuery.ReadHistory(
                        query.getReadHistory().getFromIndex(),
                        query.getReadHistory().getMaxBytes());
            case READ_KEYFRAME -> new QuorumQuery.ReadKeyframe(query.getReadKeyframe());
            case MEMBERS -> new QuorumQuery.Members();
            case LOAD -> Protos.reading("a report of loads", () -> BalanceCodec.load(query.getLoad()));
            case BALANCE -> new QuorumQuery.Balance();
            case LEVELS -> new QuorumQuery.Levels();
            case COMPARE -> new QuorumQuery.Compare(StampCodec.stamp(query.getCompare()));
            case CLOCKS ->
                new QuorumQuery.Clocks(
                        query.getClocks().getBroker(),
                        ClockCodec.readings(query.getClocks().getClocks()));
            case CLUSTER_ID -> new QuorumQuery.ClusterId();
            case READ_PART ->
                new QuorumQuery.ReadPart(
                        query.getReadPart().getId(), query.getReadPart().getOffset());
            case KIND_NOT_SET -> throw new UnreadableException("a query of a kind that this version does not know");
        };
    }

    public static byte[] encode(QuorumQuery.HeartbeatAnswer answer) {
        return QuorumQueryAnswerP.newBuilder()
                .setHeartbeat(HeartbeatAnswerP.newBuilder()
                        .setError(answer.error().code())
                        .setTerm(answer.term())
                        .setCaughtUp(answer.caughtUp())
                        .setFenced(answer.fenced())
                        .setShouldShutDown(answer.shouldShutDown())
                        .setMetadataIndex(answer.metadataIndex())
                        .setWallClockMs(answer.wallClockMs()))
                .build()
                .toByteArray();
    }

    public static byte[] encode(QuorumQuery.PollAnswer answer) {
        PollAnswerP.Builder poll =
                PollAnswerP.newBuilder().setNextIndex(answer.nextIndex()).setLeader(answer.leaderId());
        if (answer.quorum() != null) {
            poll.setQuorum(QuorumIdentityP.newBuilder()
                    .addAllMembers(answer.quorum().members())
                    .setRecovery(recovery(answer.quorum().recovery())));
        }
        if (answer.image() != null) {
            poll.setImage(SnapshotCodec.of(answer.image()));
        }
        for (QuorumQuery.IndexedEntry entry : answer.entries()) {
            ByteString bytes = UnsafeByteOperations.unsafeWrap(entry.bytes());
            poll.addEntries(IndexedEntryP.newBuilder().setIndex(entry.index()).setEntry(bytes));
        }
        return QuorumQueryAnswerP.newBuilder().setPoll(poll).build().toByteArray();
    }

    public static byte[] encode(QuorumQuery.StatusAnswer answer) {
        return QuorumQueryAnswerP.newBuilder()
                .setStatus(StatusAnswerP.newBuilder()
                        .setNode(answer.nodeId())
                        .setLeader(answer.leaderId())
                        .setTerm(answer.term())
                        .setCommitIndex(answer.commitIndex())
                        .setAppliedIndex(answer.appliedIndex())
                        .setVoidEntries(answer.voidEntries())
                        .setDigest(answer.digest())
                        .setImage(SnapshotCodec.of(answer.image()))
                        .putAllFastPathOff(answer.fastPathOff())
                        .addAllMembers(answer.members()))
                .build()
                .toByteArray();
    }

    public static byte[] encode(QuorumQuery.HistoryAnswer answer) {
        HistoryAnswerP.Builder history =
                HistoryAnswerP.newBuilder().setCommitted(answer.committed()).addAllFindings(answer.findings());
        for (QuorumQuery.StoredEntry entry : answer.entries()) {
            history.addEntries(StoredEntryP.newBuilder()
                    .setIndex(entry.index())
                    .setTerm(entry.term())
                    .setKind(entry.kind())
                    .setEntry(UnsafeByteOperations.unsafeWrap(entry.bytes()))
                    .setCommitIndex(entry.commitIndex()));
        }
        for (QuorumQuery.KeyframeRef keyframe : answer.keyframes()) {
            history.addKeyframes(
                    KeyframeRefP.newBuilder().setTerm(keyframe.term()).setIndex(keyframe.index()));
        }
        return QuorumQueryAnswerP.newBuilder().setHistory(history).build().toByteArray();
    }

    /** Encodes the answer to a {@link QuorumQuery.ReadKeyframe}. */
    public static byte[] encode(ClusterImage keyframe) {
        return QuorumQueryAnswerP.newBuilder()
                .setKeyframe(SnapshotCodec.of(keyframe))
                .build()
                .toByteArray();
    }

    public static byte[] encode(QuorumQuery.MembersAnswer answer) {
        MembersAnswerP.Builder members = MembersAnswerP.newBuilder()
                .setLeader(answer.leaderId())
                .setTerm(answer.term())
                .setCommitIndex(answer.commitIndex())
                .setEndIndex(answer.endIndex())
                .setChanging(answer.changing())
                .setRecovery(recovery(answer.recovery()))
                .setLevel(answer.level());
        answer.voters().forEach(member -> members.addVoters(member(member)));
        answer.followers().forEach(member -> members.addFollowers(member(member)));
        return QuorumQueryAnswerP.newBuilder().setMembers(members).build().toByteArray();
    }

    private static RecoveryP recovery(QuorumQuery.Recovery recovery) {
        return RecoveryP.newBuilder()
                .setId(recovery.id())
                .setIndex(recovery.index())
                .addAllEarlier(recovery.earlier().stream()
                        .map(one -> RecoveryP.newBuilder()
                                .setId(one.id())
                                .setIndex(one.index())
                                .build())
                        .toList())
                .build();
    }

    private static QuorumQuery.Recovery recovery(RecoveryP recovery) {
        return new QuorumQuery.Recovery(
                recovery.getId(),
                recovery.getIndex(),
                recovery.getEarlierList().stream()
                        .map(one -> new QuorumQuery.Recovery.Past(one.getId(), one.getIndex()))
                        .toList());
    }

    private static MemberP member(QuorumQuery.Member member) {
        return MemberP.newBuilder()
                .setId(member.id())
                .setAddress(member.address())
                .setEndIndex(member.endIndex())
                .setSeenMs(member.seenMs())
                .setCaughtUpMs(member.caughtUpMs())
                .build();
    }

    private static List<QuorumQuery.Member> members(List<MemberP> members) {
        return members.stream()
                .map(member -> new QuorumQuery.Member(
                        member.getId(),
                        member.getAddress(),
                        member.getEndIndex(),
                        member.getSeenMs(),
                        member.getCaughtUpMs()))
                .toList();
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static QuorumQuery.MembersAnswer decodeMembers(byte[] bytes) {
        MembersAnswerP answer =
                answer(bytes, QuorumQueryAnswerP.KindCase.MEMBERS).getMembers();
        return new QuorumQuery.MembersAnswer(
                answer.getLeader(),
                answer.getTerm(),
                answer.getCommitIndex(),
                answer.getEndIndex(),
                members(answer.getVotersList()),
                answer.getChanging(),
                members(answer.getFollowersList()),
                recovery(answer.getRecovery()),
                answer.getLevel());
    }

    public static byte[] encode(QuorumQuery.LevelsAnswer answer) {
        return QuorumQueryAnswerP.newBuilder()
                .setLevels(LevelsAnswerP.newBuilder().setOldest(answer.oldest()).setLatest(answer.latest()))
                .build()
                .toByteArray();
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static QuorumQuery.LevelsAnswer decodeLevels(byte[] bytes) {
        LevelsAnswerP answer = answer(bytes, QuorumQueryAnswerP.KindCase.LEVELS).getLevels();
        return new QuorumQuery.LevelsAnswer(answer.getOldest(), answer.getLatest());
    }

    public static byte[] encodeClusterId(String id) {
        return QuorumQueryAnswerP.newBuilder().setClusterId(id).build().toByteArray();
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static String decodeClusterId(byte[] bytes) {
        return answer(bytes, QuorumQueryAnswerP.KindCase.CLUSTER_ID).getClusterId();
    }

    /** Encodes the note that replaces a large answer; the client reads the answer in parts under that id. */
    public static byte[] encodeLarge(long id, byte[] answer) {
        return QuorumQueryAnswerP.newBuilder()
                .setLarge(LargeAnswerP.newBuilder()
                        .setId(id)
                        .setBytes(answer.length)
                        .setCrc32C(AnswerParts.checksum(answer)))
                .build()
                .toByteArray();
    }

    /** Encodes the answer to a {@link QuorumQuery.ReadPart}. */
    public static byte[] encodePart(byte[] answer, int from, int to) {
        return QuorumQueryAnswerP.newBuilder()
                .setPart(UnsafeByteOperations.unsafeWrap(answer, from, to - from))
                .build()
                .toByteArray();
    }

    static ByteString decodePart(byte[] bytes) {
        return answer(bytes, QuorumQueryAnswerP.KindCase.PART).getPart();
    }

    /** Returns the note if the bytes are one; null if they are the answer itself. */
    static LargeAnswerP large(byte[] bytes) {
        if (bytes.length > MAX_NOTE_BYTES) {
            return null;
        }
        QuorumQueryAnswerP answer = Protos.message(QuorumQueryAnswerP.parser(), bytes, "an answer to a query");
        return answer.hasLarge() ? answer.getLarge() : null;
    }

    public static byte[] encodeFailure(String why) {
        return QuorumQueryAnswerP.newBuilder().setFailure(why).build().toByteArray();
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static QuorumQuery.HeartbeatAnswer decodeHeartbeat(byte[] bytes) {
        HeartbeatAnswerP answer =
                answer(bytes, QuorumQueryAnswerP.KindCase.HEARTBEAT).getHeartbeat();
        return Protos.reading(
                "an answer to a heartbeat",
                () -> new QuorumQuery.HeartbeatAnswer(
                        ErrorCode.of(answer.getError()),
                        answer.getTerm(),
                        answer.getCaughtUp(),
                        answer.getFenced(),
                        answer.getShouldShutDown(),
                        answer.getMetadataIndex(),
                        answer.getWallClockMs()));
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static QuorumQuery.PollAnswer decodePoll(byte[] bytes) {
        PollAnswerP answer = answer(bytes, QuorumQueryAnswerP.KindCase.POLL).getPoll();
        List<QuorumQuery.IndexedEntry> entries = new ArrayList<>(answer.getEntriesCount());
        answer.getEntriesList()
                .forEach(entry -> entries.add(new QuorumQuery.IndexedEntry(
                        entry.getIndex(), entry.getEntry().toByteArray())));
        return new QuorumQuery.PollAnswer(
                answer.hasImage() ? SnapshotCodec.received(answer.getImage()) : null,
                entries,
                answer.getNextIndex(),
                answer.getLeader(),
                answer.hasQuorum()
                        ? new QuorumQuery.QuorumIdentity(
                                List.copyOf(answer.getQuorum().getMembersList()),
                                recovery(answer.getQuorum().getRecovery()))
                        : null);
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static QuorumQuery.StatusAnswer decodeStatus(byte[] bytes) {
        return decodeStatus(bytes, new HashMap<>());
    }

    /** @param images those of other answers by their bytes, so that controllers that agree cost only one decoding */
    public static QuorumQuery.StatusAnswer decodeStatus(byte[] bytes, Map<ByteString, ClusterImage> images) {
        StatusAnswerP answer = answer(bytes, QuorumQueryAnswerP.KindCase.STATUS).getStatus();
        return new QuorumQuery.StatusAnswer(
                answer.getNode(),
                answer.getLeader(),
                answer.getTerm(),
                answer.getCommitIndex(),
                answer.getAppliedIndex(),
                answer.getVoidEntries(),
                answer.getDigest(),
                images.computeIfAbsent(
                        answer.getImage().toByteString(), image -> SnapshotCodec.decode(image.toByteArray())),
                Map.copyOf(answer.getFastPathOffMap()),
                List.copyOf(answer.getMembersList()));
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static QuorumQuery.HistoryAnswer decodeHistory(byte[] bytes) {
        HistoryAnswerP answer =
                answer(bytes, QuorumQueryAnswerP.KindCase.HISTORY).getHistory();
        List<QuorumQuery.StoredEntry> entries = new ArrayList<>(answer.getEntriesCount());
        answer.getEntriesList()
                .forEach(entry -> entries.add(new QuorumQuery.StoredEntry(
                        entry.getIndex(),
                        entry.getTerm(),
                        entry.getKind(),
                        entry.getEntry().toByteArray(),
                        entry.getCommitIndex())));
        List<QuorumQuery.KeyframeRef> keyframes = new ArrayList<>(answer.getKeyframesCount());
        answer.getKeyframesList()
                .forEach(keyframe ->
                        keyframes.add(new QuorumQuery.KeyframeRef(keyframe.getTerm(), keyframe.getIndex())));
        return new QuorumQuery.HistoryAnswer(
                entries, answer.getCommitted(), keyframes, List.copyOf(answer.getFindingsList()));
    }

    /** Throws {@link QueryFailedException} with the controller's message if it had no answer. */
    public static ClusterImage decodeKeyframe(byte[] bytes) {
        return SnapshotCodec.received(
                answer(bytes, QuorumQueryAnswerP.KindCase.KEYFRAME).getKeyframe());
    }

    static QuorumQueryAnswerP answer(byte[] bytes, QuorumQueryAnswerP.KindCase expected) {
        QuorumQueryAnswerP answer = Protos.message(QuorumQueryAnswerP.parser(), bytes, "an answer to a query");
        if (answer.getKindCase() == QuorumQueryAnswerP.KindCase.FAILURE) {
            throw new QueryFailedException(answer.getFailure());
        }
        if (answer.getKindCase() != expected) {
            throw new UnreadableException("expected " + expected + ", got " + answer.getKindCase());
        }
        return answer;
    }
}
