package io.tidemark.model.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.proto.AnswerP;
import io.tidemark.model.codec.proto.MetadataEntryP;
import io.tidemark.model.codec.proto.MetadataRecordP;
import io.tidemark.model.codec.proto.PollAnswerP;
import io.tidemark.model.codec.proto.QuorumCommandP;
import io.tidemark.model.codec.proto.QuorumQueryAnswerP;
import io.tidemark.model.codec.proto.QuorumQueryP;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.Stamp;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that every kind of record, command, reply and query survives a round trip, and that data of newer versions is
 * refused.
 */
@Tag("cluster")
class CodecTest {
    private static final int VALUES_PER_KIND = 200;

    /** Returns the permitted subclasses of a sealed interface. */
    private static <T> Stream<Class<? extends T>> kinds(Class<T> sealed) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .filter(kind -> sealed.isAssignableFrom(kind))
                .map(kind -> kind.asSubclass(sealed));
    }

    static Stream<Class<? extends MetadataRecord>> records() {
        return kinds(MetadataRecord.class);
    }

    static Stream<Class<? extends QuorumCommand>> commands() {
        return kinds(QuorumCommand.class);
    }

    static Stream<Class<? extends QuorumReply>> replies() {
        return kinds(QuorumReply.class);
    }

    static Stream<Class<? extends QuorumQuery>> queries() {
        return kinds(QuorumQuery.class);
    }

    private static MetadataEntry entry(RandomValues values, List<MetadataRecord> records) {
        return new MetadataEntry(
                values.of(QuorumReply.ProducerIds.class).first(),
                5,
                values.of(MetadataEntry.Cause.class),
                records,
                values.of(QuorumReply.class));
    }

    @ParameterizedTest
    @MethodSource("records")
    void recordsSurviveTheRoundTrip(Class<? extends MetadataRecord> kind) {
        for (int seed = 0; seed < VALUES_PER_KIND; seed++) {
            RandomValues values = new RandomValues(seed);
            MetadataEntry entry = entry(values, List.of(values.of(kind), values.of(MetadataRecord.class)));
            assertThat(RecordCodec.decode(RecordCodec.encode(entry)))
                    .as("seed %d", seed)
                    .isEqualTo(entry);
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void commandsSurviveTheRoundTrip(Class<? extends QuorumCommand> kind) {
        for (int seed = 0; seed < VALUES_PER_KIND; seed++) {
            QuorumCommand command = new RandomValues(seed).of(kind);
            assertThat(CommandCodec.decodeCommand(CommandCodec.encode(command)))
                    .as("seed %d", seed)
                    .isEqualTo(command);
        }
    }

    @ParameterizedTest
    @MethodSource("replies")
    void repliesSurviveTheRoundTrip(Class<? extends QuorumReply> kind) {
        for (int seed = 0; seed < VALUES_PER_KIND; seed++) {
            QuorumReply.Answer answer = new QuorumReply.Answer(seed, new RandomValues(seed).of(kind));
            assertThat(CommandCodec.decodeAnswer(CommandCodec.encode(answer)))
                    .as("seed %d", seed)
                    .isEqualTo(answer);
        }
    }

    @ParameterizedTest
    @MethodSource("queries")
    void queriesSurviveTheRoundTrip(Class<? extends QuorumQuery> kind) {
        for (int seed = 0; seed < VALUES_PER_KIND; seed++) {
            QuorumQuery query = new RandomValues(seed).of(kind);
            assertThat(QueryCodec.decodeQuery(QueryCodec.encode(query))).isEqualTo(query);
        }
    }

    @Test
    void answersToQueriesSurviveTheRoundTrip() {
        for (int seed = 0; seed < VALUES_PER_KIND; seed++) {
            RandomValues values = new RandomValues(seed);
            QuorumQuery.HeartbeatAnswer heartbeat = values.of(QuorumQuery.HeartbeatAnswer.class);
            assertThat(QueryCodec.decodeHeartbeat(QueryCodec.encode(heartbeat))).isEqualTo(heartbeat);
            QuorumQuery.PollAnswer poll = values.of(QuorumQuery.PollAnswer.class);
            assertThat(QueryCodec.decodePoll(QueryCodec.encode(poll)))
                    .usingRecursiveComparison()
                    .ignoringFields("image")
                    .isEqualTo(poll);
            QuorumQuery.StatusAnswer status = values.of(QuorumQuery.StatusAnswer.class);
            assertThat(QueryCodec.decodeStatus(QueryCodec.encode(status)))
                    .usingRecursiveComparison()
                    .ignoringFields("image")
                    .isEqualTo(status);
            QuorumQuery.HistoryAnswer history = values.of(QuorumQuery.HistoryAnswer.class);
            assertThat(QueryCodec.decodeHistory(QueryCodec.encode(history)))
                    .usingRecursiveComparison()
                    .isEqualTo(history);
        }
        assertThatThrownBy(() -> QueryCodec.decodePoll(QueryCodec.encodeFailure("why")))
                .isInstanceOf(QueryCodec.QueryFailedException.class)
                .hasMessage("why");
        byte[] heartbeat =
                QueryCodec.encode(new QuorumQuery.HeartbeatAnswer(ErrorCode.NONE, 1, true, false, false, 5, 6));
        assertThatThrownBy(() -> QueryCodec.decodePoll(heartbeat)).isInstanceOf(UnreadableException.class);
    }

    @Test
    void stampSurvivesTheRoundTripButNotARedaction() {
        Stamp stamp = new Stamp(0, -7);
        MetadataEntry entry = entry(new RandomValues(1), List.of()).with(stamp);
        assertThat(RecordCodec.decode(RecordCodec.encode(entry))).isEqualTo(entry);
        assertThat(RecordCodec.decode(Redaction.encode(entry)).stamp()).isEqualTo(Stamp.NONE);
        assertThat(written().hasStamp()).isFalse();
        assertThat(StampCodec.decodeAnswer(StampCodec.encodeAnswer(stamp))).isEqualTo(stamp);
        assertThat(StampCodec.decodeAnswer(StampCodec.encodeAnswer(Stamp.NONE))).isEqualTo(Stamp.NONE);
    }

    private static MetadataEntryP written() {
        MetadataEntry entry =
                entry(new RandomValues(1), List.of(new MetadataRecord.TopicCreated("t", new TopicId(1, 2))));
        try {
            return MetadataEntryP.parseFrom(RecordCodec.encode(entry));
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** A field with the number 4000, which no version knows. */
    private static com.google.protobuf.UnknownFieldSet unknown() {
        return com.google.protobuf.UnknownFieldSet.newBuilder()
                .addField(
                        4000,
                        com.google.protobuf.UnknownFieldSet.Field.newBuilder()
                                .addVarint(1)
                                .build())
                .build();
    }

    @Test
    void entriesOfANewerVersionAreRefused() {
        MetadataEntryP good = written();
        assertThat(RecordCodec.decode(good.toByteArray()).records()).hasSize(1);
        MetadataRecordP record = good.getRecords(0);
        List<MetadataEntryP> newer = List.of(
                good.toBuilder().setVersion(RecordCodec.VERSION + 1).build(),
                good.toBuilder().setUnknownFields(unknown()).build(),
                good.toBuilder()
                        .setCause(good.getCause().toBuilder().setUnknownFields(unknown()))
                        .build(),
                // An unknown kind of record looks like an unknown field in a record without a known kind.
                good.toBuilder()
                        .setRecords(0, MetadataRecordP.newBuilder().setUnknownFields(unknown()))
                        .build(),
                good.toBuilder().setRecords(0, MetadataRecordP.newBuilder()).build(),
                good.toBuilder()
                        .setRecords(
                                0,
                                record.toBuilder()
                                        .setTopicCreated(record.getTopicCreated().toBuilder()
                                                .setUnknownFields(unknown())))
                        .build());
        for (MetadataEntryP entry : newer) {
            assertThatThrownBy(() -> RecordCodec.decode(entry.toByteArray())).isInstanceOf(UnreadableException.class);
        }
    }

    /** Nodes of different versions exchange messages. */
    @Test
    void unknownFieldsInMessagesAreIgnored() throws Exception {
        QuorumQuery.Heartbeat heartbeat = new QuorumQuery.Heartbeat(1, 2, 3, true, false);
        QuorumQueryP newerQuery = QuorumQueryP.parseFrom(QueryCodec.encode(heartbeat)).toBuilder()
                .setUnknownFields(unknown())
                .build();
        assertThat(QueryCodec.decodeQuery(newerQuery.toByteArray())).isEqualTo(heartbeat);

        QuorumQuery.HeartbeatAnswer beat = new QuorumQuery.HeartbeatAnswer(ErrorCode.NONE, 4, true, true, false, 5, 6);
        QuorumQueryAnswerP newerAnswer = QuorumQueryAnswerP.parseFrom(QueryCodec.encode(beat));
        newerAnswer = newerAnswer.toBuilder()
                .setHeartbeat(newerAnswer.getHeartbeat().toBuilder().setUnknownFields(unknown()))
                .build();
        assertThat(QueryCodec.decodeHeartbeat(newerAnswer.toByteArray())).isEqualTo(beat);

        QuorumCommand command = new QuorumCommand.AllocateProducerIds(1, 2);
        QuorumCommandP newerCommand = QuorumCommandP.parseFrom(CommandCodec.encode(command)).toBuilder()
                .setUnknownFields(unknown())
                .build();
        assertThat(CommandCodec.decodeCommand(newerCommand.toByteArray())).isEqualTo(command);

        QuorumReply.Answer answer = new QuorumReply.Answer(7, new QuorumReply.Done());
        AnswerP newerReply = AnswerP.parseFrom(CommandCodec.encode(answer)).toBuilder()
                .setUnknownFields(unknown())
                .build();
        assertThat(CommandCodec.decodeAnswer(newerReply.toByteArray())).isEqualTo(answer);
    }

    /** The reader continues the fold from this image, and would diverge from the others. */
    @Test
    void unknownFieldsInTheImageOfAMessageAreRefused() throws Exception {
        byte[] poll = QueryCodec.encode(new QuorumQuery.PollAnswer(ClusterImage.EMPTY, List.of(), 1, 2));
        assertThat(QueryCodec.decodePoll(poll).image().index()).isEqualTo(-1);
        QuorumQueryAnswerP newer = QuorumQueryAnswerP.parseFrom(poll);
        PollAnswerP inside = newer.getPoll();
        byte[] bytes = newer.toBuilder()
                .setPoll(inside.toBuilder()
                        .setImage(inside.getImage().toBuilder().setUnknownFields(unknown())))
                .build()
                .toByteArray();
        assertThatThrownBy(() -> QueryCodec.decodePoll(bytes)).isInstanceOf(UnreadableException.class);
    }

    /** A controller of level 1 does not look at the level of a snapshot, but stops at a field that it does not know. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void snapshotAboveLevelOneHasAFieldOfLevelTwo(int level) {
        ClusterImage image = ClusterImage.EMPTY.apply(
                0,
                new MetadataEntry(
                        ClusterImage.EMPTY.tip(),
                        0,
                        entry(new RandomValues(1), List.of()).cause(),
                        List.of(new MetadataRecord.LevelFinalized(level)),
                        new QuorumReply.Done()));

        assertThat(SnapshotCodec.of(image).getFeatureLevelsCount()).isEqualTo(level == 1 ? 0 : 1);
        ClusterImage read = SnapshotCodec.decode(SnapshotCodec.encode(image));
        assertThat(read.level()).isEqualTo(level);
        assertThat(read.featureLevels()).isEmpty();
        assertThat(read.digest()).isEqualTo(image.digest());
    }

    @Test
    void unreadableMetadataLevelIsExplained() {
        MetadataEntry raised =
                entry(new RandomValues(1), List.of(new MetadataRecord.LevelFinalized(MetadataLevel.LATEST + 1)));
        assertThatThrownBy(() -> RecordCodec.decode(RecordCodec.encode(raised)))
                .isInstanceOf(UnreadableException.class)
                .hasMessageContaining("this version can read only 1 to " + MetadataLevel.LATEST);
    }

    /**
     * Data of earlier levels must stay readable: each field still exists with the same number, name and type. A file is
     * protoc's description of the formats at its level.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void fieldsOfEarlierLevelsKeepTheirNumbersAndTypes(int level) throws Exception {
        FileDescriptorProto before;
        try (InputStream stream = CodecTest.class.getResourceAsStream("/levels/" + level + ".desc")) {
            before = FileDescriptorProto.parseFrom(stream);
        }
        Map<String, DescriptorProto> now =
                MetadataEntryP.getDescriptor().getFile().toProto().getMessageTypeList().stream()
                        .collect(Collectors.toMap(DescriptorProto::getName, message -> message));
        assertThat(before.getMessageTypeCount()).isGreaterThan(60);
        for (DescriptorProto message : before.getMessageTypeList()) {
            assertThat(now.get(message.getName()).getFieldList())
                    .as(message.getName())
                    .containsAll(message.getFieldList().stream()
                            .map(field -> field.toBuilder().clearJsonName().build())
                            .toList());
        }
    }

    @Test
    void damagedBytesAreRefused() {
        byte[] bytes = written().toByteArray();
        assertThatThrownBy(() -> RecordCodec.decode(Arrays.copyOf(bytes, bytes.length - 1)))
                .isInstanceOf(UnreadableException.class);
        assertThatThrownBy(() -> CommandCodec.decodeCommand(new byte[] {1, 2, 3}))
                .isInstanceOf(UnreadableException.class);
        assertThatThrownBy(() -> CommandCodec.decodeCommand(new byte[0])).isInstanceOf(UnreadableException.class);
        assertThatThrownBy(() -> QueryCodec.decodeQuery(new byte[0])).isInstanceOf(UnreadableException.class);
    }

    @Test
    void randomValuesCoverNestedAndNullFields() {
        // This tests the generator itself: it must fill nested lists and sometimes leave out nullable fields.
        boolean endpoints = false;
        boolean eligible = false;
        boolean unchanged = false;
        for (int seed = 0; seed < VALUES_PER_KIND; seed++) {
            RandomValues values = new RandomValues(seed);
            List<Endpoint> some =
                    values.of(MetadataRecord.BrokerRegistered.class).endpoints();
            MetadataRecord.PartitionChanged change = values.of(MetadataRecord.PartitionChanged.class);
            List<ReplicaReport> unproven = change.unproven();
            endpoints |= !some.isEmpty();
            eligible |= unproven != null && !unproven.isEmpty();
            unchanged |= change.leader() == null && change.isr() != null;
        }
        assertThat(endpoints && eligible && unchanged).isTrue();
    }
}
