package io.tidemark.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.tidemark.broker.TestSoftware;
import io.tidemark.broker.app.ProcessCluster.Run;
import io.tidemark.config.KnownKeys;
import io.tidemark.config.References;
import io.tidemark.tls.SecretFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lints and renders the Helm chart, and puts the variables of its pods through the check of a starting node. */
@Tag("machine")
class HelmChartTest {
    private static final String SECURED = "tls.secret=tls,adminPassword.secret=admin";
    private static final String HOSTS = "external.hosts.1=a:1,external.hosts.2=b:2,external.hosts.3=c:3";
    private static final String POOLS =
            "pools[0].rack=a,pools[0].firstId=1,pools[0].brokers=3,pools[1].rack=b,pools[1].brokers=2,pools[1].firstId=";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "brokers=3",
                "combined=true,tls.secret=tls",
                SECURED + "," + HOSTS + ",monitoring.podMonitor=true,monitoring.tokenSecret=t",
                POOLS + "11,broker.disks={1Ti,1Ti}"
            })
    void nodesAcceptTheirVariables(String values) throws Exception {
        Run lint = helm("lint", values, "--strict", "--set-file=monitoring.alerts=../config/prometheus-alerts.yml");
        assertThat(lint.status()).as(lint.output()).isZero();
        for (ContainerSettings settings : settings(values)) {
            assertThat(settings.warnings()).isEmpty();
            assertThat(settings.values().keySet()).allMatch(KnownKeys::contains);
        }
    }

    @Test
    void configReachesTheNodesAsItIsWritten() throws Exception {
        Path file = Files.writeString(
                folder.resolve("values.yaml"),
                "config: {log.retention.ms: 604800000, delete.topic.enable: false, super.users: 'User:$(POD_NAME)$$'}");
        assertThat(settings(SECURED, "--values=" + file))
                .allSatisfy(settings -> assertThat(settings.values())
                        .containsEntry("log.retention.ms", "604800000")
                        .containsEntry("delete.topic.enable", "false")
                        .containsEntry("super.users", "User:admin;User:CN=tidemark;User:$(POD_NAME)$$"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "image=|name the image",
                "tls.secrets=tls|secrets",
                "combined=true,brokers=4|exactly three",
                "adminPassword.secret=admin|needs tls.secret",
                HOSTS + "|open the cluster to everyone",
                SECURED + ",brokers=4," + HOSTS + "|address of broker 4",
                POOLS + "3|repeats",
                POOLS + "100|repeats"
            })
    void wrongValuesAreRefused(String values, String reason) throws Exception {
        Run run = helm("template", values);
        assertThat(run.status()).isOne();
        assertThat(run.output()).contains(reason);
    }

    /** Returns the checked settings of the first pod of each StatefulSet. */
    private List<ContainerSettings> settings(String values, String... more) throws Exception {
        Run rendered = helm("template", values, more);
        assertThat(rendered.status()).as(rendered.output()).isZero();
        List<ContainerSettings> all = new ArrayList<>();
        for (JsonNode object : new YAMLMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(rendered.output())
                .readAll()) {
            if (object.path("kind").asText().equals("StatefulSet")) {
                Map<String, String> variables = variables(object);
                ContainerSettings settings =
                        ContainerSettings.read(variables, folder, Path.of("../config/standalone.properties"));
                // Kafka's provider would read the variables of this process.
                settings.values()
                        .replaceAll((key, value) -> References.REFERENCE
                                .matcher(value)
                                .replaceAll(reference -> variables.get(reference.group(4))));
                Path file = folder.resolve("node.properties");
                SecretFile.write(file, settings.values());
                StartCheck.before(
                        file, new StraySecurity(variables, Map.of(), Optional.of(folder)), settings.problems());
                all.add(settings);
            }
        }
        assertThat(all).isNotEmpty();
        return all;
    }

    /** Replaces $(NAME) and $$ as the kubelet does. */
    private static Map<String, String> variables(JsonNode set) {
        String id = set.at("/spec/ordinals/start").asText();
        Map<String, String> variables = new HashMap<>(
                Map.of("KAFKA_NODE_ID", id, "POD_NAME", set.at("/metadata/name").asText() + "-" + id));
        for (JsonNode variable : set.at("/spec/template/spec/containers/0/env")) {
            variables.putIfAbsent(
                    variable.get("name").asText(),
                    Pattern.compile("\\$\\$|\\$\\((\\w+)\\)")
                            .matcher(variable.path("value").asText())
                            .replaceAll(found -> found.group(1) == null ? "\\$" : variables.get(found.group(1))));
        }
        return variables;
    }

    private Run helm(String command, String values, String... more) throws Exception {
        TestSoftware.require(TestSoftware.HELM);
        List<String> words = new ArrayList<>(List.of(
                TestSoftware.CACHE + "/helm/bin/helm",
                command,
                "../config/helm/tidemark",
                "--set=image=tidemark," + values));
        words.addAll(List.of(more));
        return ProcessCluster.run(words, Map.of("KUBECONFIG", folder + "/none"), folder, 60);
    }
}
