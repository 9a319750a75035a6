package io.tidemark.model.codec;

import io.tidemark.config.SecretKeys;
import io.tidemark.model.codec.proto.SnapshotP;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ClusterSecretSet;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.MetadataRecord.OffsetsSaved;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.Secret;
import java.util.List;

/**
 * Encodes metadata for readers outside the cluster. Keys of users and the cluster's secret become zeros, settings that may be secrets
 * are hidden, and the texts that clients have stored with their offsets are dropped. Such entries still fold, but to other digests,
 * so they lose their stamps.
 */
public final class Redaction {
    private Redaction() {}

    /** Drops the reply to the entry's command too, because its errors can quote a refused value. */
    public static byte[] encode(MetadataEntry entry) {
        return RecordCodec.encode(new MetadataEntry(
                entry.basedOn(),
                entry.timestampMs(),
                entry.cause(),
                entry.records().stream().map(Redaction::of).toList(),
                entry.reply() instanceof QuorumReply.Registered ? entry.reply() : new QuorumReply.Done()));
    }

    public static byte[] encode(ClusterImage image) {
        SnapshotP.Builder snapshot =
                SnapshotCodec.of(image).toBuilder().clearAccess().clearConfigs().clearSavedOffsets();
        image.access().asRecords(record -> snapshot.addAccess(AccessCodec.of(of(record))));
        image.configs()
                .forEach((resource, values) -> values.forEach((key, value) ->
                        snapshot.addConfigs(RecordCodec.of(resource, key, shown(resource, key, value)))));
        image.undo()
                .topicsWithOffsets()
                .forEach(id -> snapshot.addSavedOffsets(
                        UndoCodec.of(id, withoutTexts(image.undo().offsets(id)))));
        return snapshot.build().toByteArray();
    }

    private static MetadataRecord of(MetadataRecord record) {
        if (record instanceof UserScramCredentialSet set) {
            ScramKeys keys = set.keys();
            return new UserScramCredentialSet(
                    set.user(),
                    new ScramKeys(
                            new byte[keys.salt().length],
                            new byte[keys.storedKey().length],
                            new byte[keys.serverKey().length],
                            keys.iterations()));
        } else if (record instanceof ClusterSecretSet set) {
            return new ClusterSecretSet(new Secret(new byte[set.secret().length()]));
        } else if (record instanceof ConfigSet set && set.value() != null) {
            return new ConfigSet(set.resource(), set.key(), shown(set.resource(), set.key(), set.value()));
        } else if (record instanceof OffsetsSaved saved) {
            return new OffsetsSaved(saved.topicId(), withoutTexts(saved.offsets()));
        }
        return record;
    }

    private static String shown(ConfigResource resource, String key, String value) {
        return resource.type() == ConfigResource.Type.BROKER
                ? SecretKeys.shown(key, value)
                : SecretKeys.shownOfResource(key, value);
    }

    private static List<SavedOffset> withoutTexts(List<SavedOffset> offsets) {
        return offsets.stream().map(SavedOffset::withoutMetadata).toList();
    }
}
