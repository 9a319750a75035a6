package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.tidemark.broker.TestSoftware;
import io.tidemark.node.FindingKind;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets {@code promtool} evaluate the shipped alerts, unchanged, in states that last for 70 minutes. Each state is a job. */
@Tag("machine")
class AlertRulesTest {
    private static final int MINUTES = 70;

    @TempDir
    private Path root;

    private final List<Map<String, String>> series = new ArrayList<>();
    private final List<Map<String, Object>> checks = new ArrayList<>();

    @Test
    void eachKindOfFindingRaisesExactlyOneAlert() throws Exception {
        for (FindingKind kind : FindingKind.values()) {
            String job = state(kind.label(), found(kind), ShippedAlerts.MEASURED.getOrDefault(kind, ""));
            check("count(%s)".formatted(firing(job)), List.of(Map.of("labels", "{}", "value", 1)));
        }
        evaluate();
    }

    @Test
    void oneCauseRaisesOneAlert() throws Exception {
        String expires = "tidemark_certificate_expires_seconds ";
        expect("CertificateExpires", state("month", expires + "a 1000000", expires + "b 1000100"));
        expect(
                "CertificateExpiresSoon",
                state("expired", expires + "a -5", expires + "b 1000000", found(FindingKind.HANDSHAKE_FAILS)));
        expect(
                "DiskFull",
                state(
                        "full",
                        found(FindingKind.DISK_FULL),
                        found(FindingKind.COMPACTION_FAILS),
                        found(FindingKind.COPY_WAITS_FOR_ROOM)));
        expect("DiskFullSoon", state("filling", found(FindingKind.DISK_FILLING), disk("9000-60")));
        expect("DiskFilling", state("steady", found(FindingKind.DISK_FILLING), disk("9000-10")));
        expect(
                "NodeDown",
                state("down", ShippedAlerts.MEASURED.get(FindingKind.NODE_DOWN), found(FindingKind.CONTROLLER_SILENT)));
        expect(
                "NoActiveController",
                state(
                        "leaderless",
                        ShippedAlerts.MEASURED.get(FindingKind.NO_ACTIVE_CONTROLLER),
                        found(FindingKind.NODE_NOT_READY),
                        found(FindingKind.HEARTBEATS_LATE),
                        found(FindingKind.ISR_CHANGE_PENDING)));
        expect(
                "UnderMinIsrPartitions",
                state(
                        "markers",
                        ShippedAlerts.MEASURED.get(FindingKind.UNDER_MIN_ISR),
                        ShippedAlerts.MEASURED.get(FindingKind.TRANSACTION_BLOCKS_READERS),
                        found(FindingKind.MARKERS_WAIT)));
        expect(
                "MetadataDiffers",
                state(
                        "differs",
                        ShippedAlerts.MEASURED.get(FindingKind.DIGESTS_DIFFER),
                        "tidemark_controller_metadatalog_differs a 1",
                        found(FindingKind.METADATA_DIFFERS)));
        evaluate();
    }

    @Test
    void harmlessStatesRaiseNone() throws Exception {
        check(firing(state("other-index", """
                        tidemark_controller_metadatalog_digestindex a 70
                        tidemark_controller_metadatalog_digestindex b 130
                        tidemark_controller_metadatalog_digestindex c 130
                        tidemark_controller_metadatalog_digest a 1
                        tidemark_controller_metadatalog_digest b 2
                        tidemark_controller_metadatalog_digest c 2""")), List.of());
        check(firing(state("room", disk("9000-60"))), List.of());
        check(firing(state("year", "tidemark_certificate_expires_seconds a 2600000")), List.of());
        evaluate();
    }

    private static String found(FindingKind kind) {
        return "tidemark_health_findings,kind=\"" + kind.label() + "\" a 1";
    }

    /** @param free the first value, and its change in each minute */
    private static String disk(String free) {
        return "tidemark_log_datadirectory_reservebytes a 100\ntidemark_log_datadirectory_freebytes a " + free;
    }

    /** Adds series as in {@link ShippedAlerts#MEASURED}, and returns their job. Labels may follow a name after a comma. */
    private String state(String name, String... texts) {
        String job = "tidemark-" + name;
        String.join("\n", texts).lines().filter(line -> !line.isEmpty()).forEach(line -> {
            List<String> words = List.of(line.split(" "));
            String labels = "{job=\"%s\",instance=\"%s\"".formatted(job, words.get(1));
            String value = words.get(2).matches(".+[+-].*") ? words.get(2) : words.get(2) + "+0";
            series.add(Map.of(
                    "series",
                    words.get(0).replaceFirst("^\\w+", "$0" + labels) + "}",
                    "values",
                    value + "x" + MINUTES));
        });
        return job;
    }

    private static String firing(String job) {
        return "ALERTS{alertstate=\"firing\",job=\"" + job + "\"}";
    }

    private void expect(String alert, String job) {
        check(
                "count by (alertname) (%s)".formatted(firing(job)),
                List.of(Map.of("labels", "{alertname=\"Tidemark" + alert + "\"}", "value", 1)));
    }

    private void check(String query, List<Map<String, Object>> samples) {
        checks.add(Map.of("expr", query, "eval_time", MINUTES + "m", "exp_samples", samples));
    }

    private void evaluate() throws Exception {
        Path file = root.resolve("test.yml");
        new YAMLMapper()
                .writeValue(
                        file.toFile(),
                        Map.of(
                                "rule_files", List.of(ShippedAlerts.FILE.toString()),
                                "tests",
                                        List.of(Map.of(
                                                "interval",
                                                "1m",
                                                "input_series",
                                                series,
                                                "promql_expr_test",
                                                checks))));
        Process process = new ProcessBuilder(
                        TestSoftware.PROMETHEUS.program("promtool"), "test", "rules", file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
