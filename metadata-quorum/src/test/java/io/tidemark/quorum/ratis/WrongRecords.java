package io.tidemark.quorum.ratis;

import com.google.common.collect.ImmutableList;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.function.UnaryOperator;

/** The ways in which a test makes one node misread an entry of the metadata log. */
public enum WrongRecords implements UnaryOperator<MetadataEntry> {
    /** The entry has one more record, and later entries still take effect. */
    EXTRA_RECORD,
    /** The entry is void, and so is every later one. */
    OTHER_TIP;

    public static final MetadataRecord.ConfigSet RECORD =
            new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, "planted", "wrong");

    @Override
    public MetadataEntry apply(MetadataEntry entry) {
        return this == OTHER_TIP ? changed(entry, Long.MAX_VALUE, entry.records()) : adding(entry, RECORD);
    }

    /** Returns the entry with further records. */
    public static MetadataEntry adding(MetadataEntry entry, MetadataRecord... more) {
        return changed(
                entry,
                entry.basedOn(),
                ImmutableList.<MetadataRecord>builder()
                        .addAll(entry.records())
                        .add(more)
                        .build());
    }

    private static MetadataEntry changed(MetadataEntry entry, long basedOn, List<MetadataRecord> records) {
        return new MetadataEntry(basedOn, entry.timestampMs(), entry.cause(), records, entry.reply(), entry.stamp());
    }

    /** Makes that controller misread the next entry that it applies. */
    public void plantIn(QuorumServer server) {
        server.machine().stamps().trail().misreadNext(this);
    }

    /** Makes that controller submit a command; returns null if it was not the active one. */
    public static QuorumReply.Answer order(QuorumServer server, QuorumCommand command) {
        return server.commands()
                .send(command)
                .handle((reply, failure) -> failure == null && reply.isSuccess() ? HarnessClient.answer(reply) : null)
                .join();
    }

    /** Writes an entry if one of these controllers is active, so that a test need not wait for an idle one's. */
    public static void nudge(Iterable<QuorumServer> servers) {
        servers.forEach(server -> {
            if (server.leads()) {
                server.commands().submit(new QuorumCommand.NoOp());
            }
        });
    }
}
