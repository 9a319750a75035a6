package io.tidemark.broker.api;

import io.tidemark.broker.coordinator.group.ShareSettings;
import io.tidemark.model.metadata.MetadataLevel;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.feature.Features;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Lists the features whose levels Kafka's tools show. Eligible leader replicas and the consumer group protocol have had
 * only one level so far. An administrator raises the metadata level after an upgrade ({@code UpdateFeatures}).
 *
 * @param transactionVersion the broker's {@code transaction.version} (T1.1)
 * @param shareVersion the broker's {@code share.version} (Q2.8)
 */
public record ClusterFeatures(int transactionVersion, int shareVersion) {
    private static final String TRANSACTIONS = "transaction.version";
    private static final String STREAMS = "streams.version";
    private static final short LATEST_TRANSACTION_VERSION = 2;
    static final ClusterFeatures LATEST = new ClusterFeatures(LATEST_TRANSACTION_VERSION, ShareSettings.LATEST_VERSION);

    /** Features with a single level, which cannot be changed. */
    private static final Map<String, Short> FIXED =
            Map.of("eligible.leader.replicas.version", (short) 1, "group.version", (short) 1);

    /** Returns the reason why a request cannot set a feature other than the metadata level; null if it has the level. */
    public String problemWith(String feature, short level) {
        if (feature.equals(STREAMS)) {
            return level == 1
                    ? null
                    : "feature " + feature
                            + " is always 1; to turn it off, leave streams out of group.coordinator.rebalance.protocols";
        }
        if (feature.equals(ShareSettings.VERSION) || feature.equals(TRANSACTIONS)) {
            return level == (feature.equals(TRANSACTIONS) ? transactionVersion : shareVersion)
                    ? null
                    : "feature " + feature + " is set by the key of that name in the configuration of each broker";
        }
        Short only = FIXED.get(feature);
        if (only == null) {
            return "unknown feature " + feature;
        }
        return only == level ? null : "feature " + feature + " supports only level " + only;
    }

    /**
     * Adds the features to a response.
     *
     * @param metadataLevel finalized level of the cluster; 0 before this broker has metadata
     */
    void tell(ApiVersionsResponse.Builder response, int metadataLevel) {
        Map<String, SupportedVersionRange> ranges = new HashMap<>();
        FIXED.forEach((feature, level) -> ranges.put(feature, new SupportedVersionRange(level, level)));
        ranges.put(MetadataLevel.FEATURE, new SupportedVersionRange((short) MetadataLevel.LOWEST, (short)
                MetadataLevel.LATEST));
        ranges.put(TRANSACTIONS, new SupportedVersionRange((short) 0, LATEST_TRANSACTION_VERSION));
        ranges.put(STREAMS, new SupportedVersionRange((short) 0, (short) 1));
        ranges.put(ShareSettings.VERSION, new SupportedVersionRange((short) 0, (short) ShareSettings.LATEST_VERSION));
        Map<String, Short> finalized = new HashMap<>(FIXED);
        finalized.put(ShareSettings.VERSION, (short) shareVersion);
        finalized.put(STREAMS, (short) 1);
        finalized.put(TRANSACTIONS, (short) transactionVersion);
        if (metadataLevel > 0) {
            finalized.put(MetadataLevel.FEATURE, (short) metadataLevel);
        }
        response.setSupportedFeatures(Features.supportedFeatures(ranges))
                .setFinalizedFeatures(finalized)
                // The metadata level can serve as the epoch: no other level changes without it, and it only increases.
                .setFinalizedFeaturesEpoch(metadataLevel);
    }
}
