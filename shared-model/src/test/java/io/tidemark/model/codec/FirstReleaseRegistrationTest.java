package io.tidemark.model.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.proto.QuorumCommandP;
import io.tidemark.model.codec.proto.RegisterBrokerP;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.SeatReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A controller of 0.1 refuses a command with a field that it does not know, and the broker then cannot start. */
@Tag("core")
class FirstReleaseRegistrationTest {
    @Test
    void registrationAtTheFirstLevelHasNoLaterField() throws InvalidProtocolBufferException {
        SeatReport unwritten =
                new SeatReport(1, new PartitionId(new TopicId(1, 2), 0), 0, 0, EpochHistory.EMPTY, -1, true);
        DiskReport disk = new DiskReport(
                BrokerDisks.only(1, "directory", "boot").disks().get(0),
                7,
                true,
                new DirectoryState(7, List.of(), List.of("earlier")),
                List.of(unwritten));
        RegisterBroker command = RegisterBroker.of(
                        "cluster", 1, "now", List.of(), "east", new DiskReport.All(List.of(disk), true))
                .with(new FileDefaults(true, Map.of("retention.ms", "1")));

        RegisterBrokerP sent = QuorumCommandP.parseFrom(CommandCodec.encode(command.at(MetadataLevel.OLDEST)))
                .getRegisterBroker();

        hasNoFieldAbove(5, sent);
        hasNoFieldAbove(11, sent.getBroker());
        hasNoFieldAbove(5, sent.getReports(0));
    }

    private static void hasNoFieldAbove(int number, Message message) {
        assertThat(message.getAllFields().keySet()).isNotEmpty().allMatch(field -> field.getNumber() <= number);
    }
}
