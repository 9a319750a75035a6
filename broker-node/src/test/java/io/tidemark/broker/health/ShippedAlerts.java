package io.tidemark.broker.health;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.tidemark.node.FindingKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The alerts of {@code config/}, and the series by which they see each kind of finding. */
final class ShippedAlerts {
    static final Path FILE = Path.of("..", "config", "prometheus-alerts.yml").toAbsolutePath();

    private static final String SCRAPE_FAILS = "up a 0\nkafka_controller_kafkacontroller_activecontrollercount b 1";

    /**
     * The kinds whose alerts read other metrics than the count of findings, each with the series of a cluster in that
     * state. A line has a name, the node and the value.
     */
    static final Map<FindingKind, String> MEASURED = Map.ofEntries(
            Map.entry(FindingKind.NODE_DOWN, SCRAPE_FAILS),
            Map.entry(FindingKind.NODE_UNREAD, SCRAPE_FAILS),
            Map.entry(FindingKind.NO_ACTIVE_CONTROLLER, "kafka_controller_kafkacontroller_activecontrollercount a 0"),
            Map.entry(FindingKind.BROKER_FENCED, "kafka_controller_kafkacontroller_fencedbrokercount a 1"),
            Map.entry(FindingKind.NO_BROKER, """
                    kafka_controller_kafkacontroller_activebrokercount a 0
                    kafka_controller_kafkacontroller_fencedbrokercount a 0"""),
            Map.entry(FindingKind.METADATA_REPAIRED, "tidemark_server_metadata_repairs a 0+1"),
            Map.entry(FindingKind.DIGESTS_DIFFER, """
                    tidemark_controller_metadatalog_digestindex a 70
                    tidemark_controller_metadatalog_digestindex b 70
                    tidemark_controller_metadatalog_digest a 4503599627370494
                    tidemark_controller_metadatalog_digest b 4503599627370495"""),
            Map.entry(FindingKind.MEMBERS_DIFFER, """
                    tidemark_controller_metadatalog_membersdigest a 5
                    tidemark_controller_metadatalog_membersdigest b 6"""),
            Map.entry(FindingKind.DISK_OFFLINE, "kafka_log_logmanager_logdirectoryoffline a 1"),
            Map.entry(FindingKind.TIER_FAULT, tier(0, 1)),
            Map.entry(FindingKind.TIER_DELAYED, tier(1, 0)),
            Map.entry(FindingKind.RECORDS_MAY_BE_MISSING, "tidemark_controller_possibleloss_partitions a 1"),
            Map.entry(FindingKind.PARTITIONS_OFFLINE, "kafka_controller_kafkacontroller_offlinepartitionscount a 1"),
            Map.entry(FindingKind.UNDER_MIN_ISR, "kafka_server_replicamanager_underminisrpartitioncount a 1"),
            Map.entry(FindingKind.UNDER_REPLICATED, "kafka_server_replicamanager_underreplicatedpartitions a 1"),
            Map.entry(FindingKind.RACKS_WAIVED, "tidemark_controller_racks_waivedsinceseconds a 60"),
            Map.entry(
                    FindingKind.HIGH_WATERMARK_HELD,
                    "tidemark_server_replication_longestheldhighwatermarkms a " + (PartitionWarnings.FROZEN_MS + 1)),
            Map.entry(
                    FindingKind.TRANSACTION_BLOCKS_READERS,
                    "tidemark_server_transactions_longestheldstableoffsetms a " + (StableOffsetWatch.BLOCKS_MS + 1)),
            Map.entry(FindingKind.MIRROR_HINDERED, "tidemark_server_mirror_problems a 1"),
            Map.entry(FindingKind.BACKUP_OVERDUE, """
                    tidemark_controller_backup_overdue a 1
                    tidemark_controller_backup_ageseconds a 7200"""),
            Map.entry(FindingKind.BACKUP_INCOMPLETE, "tidemark_controller_backup_incomplete a 1"),
            Map.entry(FindingKind.CERTIFICATE_EXPIRES, "tidemark_certificate_expires_seconds a " + (30 * 86_400 - 1)));

    private ShippedAlerts() {}

    private static String tier(int delayed, int faulty) {
        return """
                tidemark_server_tier_storefailingseconds a 0
                tidemark_server_tier_delayedpartitions a %d
                tidemark_server_tier_faultypartitions a %d""".formatted(delayed, faulty);
    }

    static List<JsonNode> rules() throws IOException {
        return new YAMLMapper().readTree(FILE.toFile()).findParents("alert");
    }
}
