package io.tidemark.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.node.FindingKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every problem and warning of {@code health} has an alert. {@link AlertRulesTest} lets Prometheus evaluate them. */
@Tag("core")
@Tag("repository")
class AlertsOfFindingsTest {
    private static final Pattern SELECTOR = Pattern.compile("tidemark_health_findings\\{kind=~?\"([^\"]*)\"}");

    private static List<String> selectedKinds() throws IOException {
        return ShippedAlerts.rules().stream()
                .flatMap(rule -> SELECTOR.matcher(rule.path("expr").asText()).results())
                .flatMap(match -> Stream.of(match.group(1).split("\\|")))
                .toList();
    }

    @Test
    void everyKindOfFindingHasAnAlert() throws IOException {
        assertThat(selectedKinds())
                .as("add an alert on tidemark_health_findings to config/prometheus-alerts.yml")
                .containsAll(Stream.of(FindingKind.values())
                        .filter(kind -> !ShippedAlerts.MEASURED.containsKey(kind))
                        .map(FindingKind::label)
                        .toList());
    }

    @Test
    void noAlertWaitsForAKindThatDoesNotExist() throws IOException {
        assertThat(selectedKinds())
                .isSubsetOf(
                        Stream.of(FindingKind.values()).map(FindingKind::label).toList());
    }

    @Test
    void alertsThatKeepOthersQuietExist() throws IOException {
        List<JsonNode> rules = ShippedAlerts.rules();
        Pattern named = Pattern.compile("alertname=~?\"Tidemark\\(?([\\w|]+)");
        assertThat(rules.stream()
                        .flatMap(rule ->
                                named.matcher(rule.path("expr").asText()).results())
                        .flatMap(match -> Stream.of(match.group(1).split("\\|")))
                        .map(name -> "Tidemark" + name))
                .isNotEmpty()
                .isSubsetOf(
                        rules.stream().map(rule -> rule.path("alert").asText()).toList());
    }

    /** {@code LinksTest} checks that the pages exist. */
    @Test
    void everyAlertHasASeverityARemedyAndARowInTheManual() throws IOException {
        String manual = Files.readString(Path.of("..", "docs", "reference", "alerts.md"));
        assertThat(ShippedAlerts.rules()).isNotEmpty().allSatisfy(rule -> {
            String severity = rule.at("/labels/severity").asText();
            assertThat(severity).isIn("critical", "warning", "info");
            assertThat(rule.at("/annotations/summary").asText()).containsPattern("See docs/\\S+$");
            assertThat(rule.at("/annotations/description").asText()).isNotBlank();
            assertThat(manual)
                    .contains("| `%s` | %s | %s |"
                            .formatted(
                                    rule.path("alert").asText(),
                                    severity,
                                    rule.path("for").asText("0m").replace("m", "")));
        });
    }
}
