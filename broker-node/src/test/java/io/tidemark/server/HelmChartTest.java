package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.common.hash.Hashing;
import io.tidemark.broker.TestSoftware;
import io.tidemark.config.KnownKeys;
import io.tidemark.config.References;
import io.tidemark.server.ProcessCluster.Run;
import io.tidemark.tls.SecretFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lints and renders the Helm chart, and puts the variables of its pods through the check of a starting node. */
@Tag("long")
class HelmChartTest {
    private static final String SECURED = "tls.secret=tls,adminPassword.secret=admin";
    private static final String HOSTS = "external.hosts.1=a:1,external.hosts.2=b:2,external.hosts.3=c:3";
    private static final String FOREVER = "config.log\\.retention\\.hours=-1";
    private static final String OWN_MOUNT = "volumes[0].name=a,volumeMounts[0].name=a,volumeMounts[0].mountPath=";
    private static final String POOLS =
            "pools[0].rack=a,pools[0].firstId=1,pools[0].brokers=3,pools[1].rack=b,pools[1].brokers=2,pools[1].firstId=";

    @TempDir
    private Path folder;

    private Path chart = Path.of("../config/helm/tidemark");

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
    void valuesForTwoSitesGiveEveryNodeItsRackAndZone() throws Exception {
        String file = "--values=../config/helm/two-sites.yaml";
        List<String> racks = List.of("east", "west", "witness", "east", "west");
        assertThat(settings("spread=true", file))
                .allSatisfy(settings -> {
                    assertThat(settings.warnings()).isEmpty();
                    assertThat(settings.values()).containsEntry("min.insync.racks", "2");
                    assertThat(settings.values().get("controller.quorum.voters"))
                            .contains("-controller-witness-103.");
                })
                .map(settings -> settings.values().get("broker.rack"))
                .isEqualTo(racks);
        assertThat(objects("StatefulSet", "spread=true", file))
                .map(set -> set.at("/spec/template/spec/nodeSelector/topology.kubernetes.io~1zone")
                        .asText())
                .isEqualTo(racks);
        assertRefused(helm("template", "controllerRacks[0].rack=east"), "controllerRacks needs three entries");
    }

    @Test
    void brokersGetTheirBucketAndNoUpgradeDropsIt() throws Exception {
        String values = "config.remote\\.log\\.storage\\.url=s3://cold/prod,serviceAccount=tier";
        assertThat(settings(values)).allSatisfy(settings -> {
            assertThat(settings.warnings()).isEmpty();
            assertThat(settings.values()).containsEntry("remote.log.storage.url", "s3://cold/prod");
        });
        assertThat(objects("StatefulSet", values))
                .map(set -> set.at("/spec/template/spec/serviceAccountName").asText())
                .containsExactly("", "tier");
        pretendInstalled(values);
        assertRefused(helm("template", "brokers=3"), "remote.log.storage.url");
    }

    @Test
    void configReachesTheNodesAsItIsWritten() throws Exception {
        String file = values(
                "config: {log.retention.ms: 604800000, delete.topic.enable: false, super.users: 'User:$(POD_NAME)$$'}");
        assertThat(settings(SECURED, file))
                .allSatisfy(settings -> assertThat(settings.values())
                        .containsEntry("log.retention.ms", "604800000")
                        .containsEntry("delete.topic.enable", "false")
                        .containsEntry("super.users", "User:admin;User:CN=tidemark;User:$(POD_NAME)$$"));
    }

    @Test
    void numbersAreWrittenInFull() throws Exception {
        String numbers = values("""
                config:
                  log.message.timestamp.before.max.ms: 9223372036854775807
                  log.retention.bytes: 9007199254740991
                  log.retention.ms: "9007199254740993"
                  log.cleaner.min.cleanable.ratio: 0.00000012
                env: [{name: LEAST, value: -9223372036854775808}, {name: TEXT, value: '{"a":9223372036854776000}'}]
                broker: {cpu: 1000000, tolerations: [{key: '":9223372036854776000', tolerationSeconds: 9223372036854775807}]}
                """);
        JsonNode brokers = objects("StatefulSet", "config.log\\.roll\\.ms=9007199254740995", numbers)
                .get(1);
        assertThat(variables(brokers))
                .containsEntry("KAFKA_LOG_MESSAGE_TIMESTAMP_BEFORE_MAX_MS", "9223372036854775807")
                .containsEntry("KAFKA_LOG_RETENTION_BYTES", "9007199254740991")
                .containsEntry("KAFKA_LOG_RETENTION_MS", "9007199254740993")
                .containsEntry("KAFKA_LOG_ROLL_MS", "9007199254740995")
                .containsEntry("KAFKA_LOG_CLEANER_MIN_CLEANABLE_RATIO", "0.00000012")
                .containsEntry("LEAST", "-9223372036854775808")
                .containsEntry("TEXT", "{\"a\":9223372036854776000}");
        assertThat(brokers.findValue("env").findValues("value")).allMatch(JsonNode::isTextual);
        assertThat(brokers.findValuesAsText("cpu")).containsExactly("1000000");
        assertThat(brokers.findValuesAsText("tolerationSeconds")).containsExactly("9223372036854775807");
        assertThat(brokers.findValuesAsText("key")).containsExactly("\":9223372036854776000");
    }

    @ParameterizedTest
    @CsvSource({
        "10000000000000000, 10000000000000000",
        "9000000000000000000, 9000000000000000000",
        "-123456789012345000, -123456789012345000",
        "1.0e+18, 1000000000000000000",
        "1.7976931348623157e+308, 1.7976931348623157e+308"
    })
    void largeNumberThatHelmKeepsIsTaken(String written, String rendered) throws Exception {
        assertThat(objects("StatefulSet", "brokers=3", values("config: {a: " + written + "}")))
                .map(set -> variables(set).get("KAFKA_A"))
                .containsExactly(rendered, rendered);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "config: {log.retention.ms: 9007199254740993}|config.log.retention.ms",
                "config: {log.retention.bytes: 1152921504606846976}|config.log.retention.bytes",
                "env: [{name: A, value: -123456789012345678}]|env[0].value"
            })
    void numberThatHelmHasRoundedIsRefused(String file, String name) throws Exception {
        assertRefused(helm("template", "brokers=3", values(file)), name + " has more digits");
    }

    @Test
    void clusterIdIsLeftToTheNodesUnlessAValueNamesIt() throws Exception {
        // The chart of 0.4 gave this id to the release "prod" in the namespace "default".
        String former = Hashing.sha256()
                .hashString("default/prod", StandardCharsets.UTF_8)
                .toString()
                .substring(0, 22);
        String ignored = "config.cluster\\.id=a,env[0].name=KAFKA_KRAFT_CLUSTER_ID,env[0].value=b";
        List<JsonNode> sets = objects("StatefulSet", ignored, "--name-template=prod");
        assertThat(sets).isEqualTo(objects("StatefulSet", "brokers=3", "--name-template=prod"));
        assertThat(sets)
                .allSatisfy(set -> assertThat(variables(set))
                        .doesNotContainKeys("CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID")
                        .containsEntry("TIDEMARK_FORMER_CLUSTER_ID", former));
        assertThat(objects("StatefulSet", "clusterId=shop"))
                .map(set -> variables(set).get("CLUSTER_ID"))
                .containsExactly("shop", "shop");
    }

    @Test
    void onlyBrokersLetTheOthersSettleBeforeTheyStop() throws Exception {
        assertThat(objects("StatefulSet", "brokers=3"))
                .map(set -> set.findValue("preStop").at("/exec/command/2").asText())
                .allMatch(hook -> hook.contains("safe-to-stop \"$KAFKA_NODE_ID\" --wait 50"))
                .map(hook -> hook.contains("--settle 30"))
                .containsExactly(false, true);
    }

    @Test
    void onlyANewClusterWithoutALoginMustSaySo() throws Exception {
        assertThat(objects("StatefulSet", "withoutLogin=false," + SECURED)).hasSize(2);
        pretendInstalled("brokers=3");
        assertThat(objects("StatefulSet", "withoutLogin=null", "--is-upgrade")).hasSize(2);
        writeItems("StatefulSet", List.of());
        assertThat(objects("StatefulSet", "withoutLogin=false"))
                .as("on kept volumes")
                .hasSize(2);
        writeItems("PersistentVolumeClaim", List.of());
        assertRefused(helm("template", "withoutLogin=false"), "or withoutLogin=true");
    }

    /** With --reuse-values, Helm takes the defaults of the installed chart, which lack later values. */
    @Test
    void upgradeNeedsNoValueThatIsNewerThanTheInstalledChart() throws Exception {
        pretendInstalled("brokers=3");
        Path defaults = chart.resolve("values.yaml");
        Files.writeString(
                defaults, Files.readString(defaults).replaceAll("(?m)^(clusterId|volumes|volumeMounts):.*", ""));
        assertThat(objects("StatefulSet", "brokers=3", "--is-upgrade")).hasSize(2);
    }

    @Test
    void nodesGetTheVolumesOfTheManual() throws Exception {
        Matcher example = Pattern.compile("```yaml\n([^`]*mirror.sources.dir[^`]*)```")
                .matcher(Files.readString(Path.of("../docs/operating/kubernetes.md")));
        assertThat(example.find()).isTrue();
        String file = values(example.group(1));
        assertThat(settings(SECURED, file)).allSatisfy(settings -> {
            assertThat(settings.warnings()).isEmpty();
            assertThat(settings.values()).containsEntry("mirror.sources.dir", "/etc/tidemark/mirrors");
        });
        assertThat(objects("StatefulSet", SECURED, file)).allSatisfy(set -> {
            assertThat(set.findValuesAsText("secretName")).contains("tls", "mirrors");
            assertThat(set.findValuesAsText("mountPath")).contains("/var/lib/kafka/data", "/etc/tidemark/mirrors");
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "clusterId=a b|clusterId",
                "volumes[0].name=disk-0|rename the volume disk-0",
                "volumes[0].name=a,volumes[1].name=a|rename the volume a",
                "volumeMounts[0].name=a,volumeMounts[0].mountPath=/a|add the volume a",
                OWN_MOUNT + "/var/lib/kafka/data/log|would hide",
                OWN_MOUNT + "/etc/tidemark/|would hide",
                "image=|name the image",
                "tls.secrets=tls|secrets",
                "combined=true,brokers=4|exactly three",
                "adminPassword.secret=admin|needs tls.secret",
                "withoutLogin=false|or withoutLogin=true",
                "withoutLogin=false,tls.secret=tls|or withoutLogin=true",
                "tls.secret=tls,monitoring.podMonitor=true|needs monitoring.tokenSecret",
                HOSTS + "|open the cluster to everyone",
                SECURED + ",brokers=4," + HOSTS + "|address of broker 4",
                "config.log\\.dirs=/tmp/kafka-logs|KAFKA_LOG_DIRS",
                "config.metadata\\.log\\.dir=/tmp/metadata|KAFKA_METADATA_LOG_DIR",
                "config.node\\.id=1|KAFKA_NODE_ID",
                "env[0].name=KAFKA_LOG_DIRS,env[0].value=/var/lib/kafka/data|KAFKA_LOG_DIRS",
                POOLS + "3|repeats",
                POOLS + "100|repeats"
            })
    void wrongValuesAreRefused(String values, String reason) throws Exception {
        assertRefused(helm("template", values), reason);
    }

    @Test
    void onlyNamesThatKubernetesCanRunAreAccepted() throws Exception {
        String longest = "r".repeat(41);
        assertThat(settings(SECURED, "--name-template=" + longest, "--namespace=" + "n".repeat(63)))
                .allSatisfy(settings -> assertThat(settings.warnings()).isEmpty());
        assertRefused(helm("template", SECURED, "--name-template=r" + longest), "shorten");
        assertRefused(helm("template", SECURED, "--name-template=eu.prod"), "no dot");
        assertRefused(helm("template", SECURED, "--name-template=1st"), "begin with a letter");
    }

    /** Helm forgets all earlier values when an upgrade sets one without --reuse-values. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                SECURED + "|tls.secret=tls|adminPassword.secret",
                "tls.secret=tls|brokers=3|tls.secret",
                SECURED + ",tls.subject=CN=own|" + SECURED + "|User:CN=own",
                "clusterId=a|clusterId=b|has the id a",
                "clusterDomain=example.org|brokers=3|clusterDomain",
                FOREVER + "|brokers=3|log.retention.hours",
                "broker.disks={1Ti,1Ti}|brokers=3|disk-1-release-name-broker-1",
                "combined=true|brokers=3|without its volumes",
                "brokers=3|combined=true|without its volumes"
            })
    void upgradeThatForgetsAVitalValueIsRefused(String earlier, String values, String reason) throws Exception {
        pretendInstalled(earlier);
        assertRefused(helm("template", values, "--is-upgrade"), reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "brokers=4|brokers=3|true",
                POOLS + "11|pools[0].rack=a,pools[0].firstId=1,pools[0].brokers=3|true",
                SECURED + "|" + SECURED + ",brokers=4,tls.secret=new,env[0].name=A|false",
                SECURED + "|" + SECURED + ",tls.subject=CN=new,config.super\\.users=User:CN=tidemark|false",
                "clusterId=a|brokers=3|false",
                FOREVER + "|config.log\\.retention\\.hours=168|false"
            })
    void harmlessUpgradeRunsTheHookOnlyIfItRemovesABroker(String earlier, String values, boolean hook)
            throws Exception {
        pretendInstalled(earlier);
        Run run = helm("template", values, "--is-upgrade");
        assertThat(run.status()).as(run.output()).isZero();
        assertThat(run.output().contains("pre-upgrade")).isEqualTo(hook);
    }

    @ParameterizedTest
    @ValueSource(strings = {"brokers=6", "combined=true", "broker.disks={1Ti,1Ti}", POOLS + "11"})
    void newInstallMustUseAllVolumesOfItsName(String earlier) throws Exception {
        pretendInstalled(earlier);
        writeItems("StatefulSet", List.of());
        assertRefused(helm("template", "brokers=3"), "without its volumes");
        assertThat(objects("StatefulSet", earlier)).isNotEmpty();
        assertThat(objects("StatefulSet", "brokers=3", "--name-template=other")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {FOREVER + "|log.retention.hours", SECURED + "|adminPassword.secret"})
    void newInstallMustProtectOldVolumesAsBefore(String earlier, String forgotten) throws Exception {
        pretendInstalled(earlier);
        writeItems("StatefulSet", List.of());
        assertRefused(helm("template", "brokers=3"), forgotten);
        assertThat(objects("StatefulSet", earlier)).isNotEmpty();
        writeItems("PersistentVolumeClaim", List.of());
        assertThat(objects("StatefulSet", "brokers=3")).isNotEmpty();
    }

    /** Returns the option for a file with these values. */
    private String values(String text) throws Exception {
        return "--values=" + Files.writeString(folder.resolve("values.yaml"), text);
    }

    private static void assertRefused(Run run, String reason) {
        assertThat(run.status()).as("the exit status of Helm").isOne();
        assertThat(run.output()).contains(reason);
    }

    /** Switches to a copy of the chart whose lookups read files, with the objects of these values. */
    private void pretendInstalled(String values) throws Exception {
        List<JsonNode> sets = objects("StatefulSet", values);
        JsonNode guarded = objects("ConfigMap", values).stream()
                .filter(map -> map.at("/metadata/annotations").has("helm.sh/resource-policy"))
                .findFirst()
                .orElseThrow();
        Path original = chart;
        chart = folder.resolve("chart");
        Files.createDirectories(chart.resolve("templates"));
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(
                        chart.resolve(original.relativize(file)),
                        Files.readString(file)
                                .replaceAll("lookup \\S+ (\\S+) \\S+ (\"\"|\\$\\w+)", "\\$.Files.Get $1 | fromYaml"));
            }
        }
        List<Object> claims = new ArrayList<>();
        for (JsonNode set : sets) {
            int first = set.at("/spec/ordinals/start").asInt();
            for (int id = first; id < first + set.at("/spec/replicas").asInt(); id++) {
                for (String disk : set.at("/spec/volumeClaimTemplates").findValuesAsText("name")) {
                    String name = disk + "-" + set.at("/metadata/name").asText() + "-" + id;
                    claims.add(
                            Map.of("metadata", Map.of("name", name, "labels", set.at("/spec/selector/matchLabels"))));
                }
            }
        }
        writeItems("StatefulSet", sets);
        writeItems("PersistentVolumeClaim", claims);
        new YAMLMapper().writeValue(chart.resolve("ConfigMap").toFile(), guarded);
    }

    /** Adds an object without labels, which belongs to another application. */
    private void writeItems(String kind, List<?> own) throws Exception {
        List<Object> items = new ArrayList<>(own);
        items.add(Map.of("metadata", Map.of("name", "database-1")));
        new YAMLMapper().writeValue(chart.resolve(kind).toFile(), Map.of("items", items));
    }

    private List<JsonNode> objects(String kind, String values, String... more) throws Exception {
        Run rendered = helm("template", values, more);
        assertThat(rendered.status()).as(rendered.output()).isZero();
        return new YAMLMapper()
                .readerFor(JsonNode.class).<JsonNode>readValues(rendered.output()).readAll().stream()
                        .filter(object -> object.path("kind").asText().equals(kind))
                        .toList();
    }

    /** Returns the checked settings of the first pod of each StatefulSet. */
    private List<ContainerSettings> settings(String values, String... more) throws Exception {
        List<ContainerSettings> all = new ArrayList<>();
        for (JsonNode set : objects("StatefulSet", values, more)) {
            Map<String, String> variables = variables(set);
            ContainerSettings settings =
                    ContainerSettings.read(variables, folder, Path.of("../config/standalone.properties"));
            // Kafka's provider would read the variables of this process.
            settings.values()
                    .replaceAll((key, value) -> References.REFERENCE
                            .matcher(value)
                            .replaceAll(reference -> variables.get(reference.group(4))));
            Path file = folder.resolve("node.properties");
            SecretFile.write(file, settings.values());
            StartCheck.before(file, new StraySecurity(variables, Map.of(), Optional.of(folder)), settings.problems());
            all.add(settings);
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
                chart.toString(),
                "--set=image=tidemark,withoutLogin=true," + values));
        words.addAll(List.of(more));
        return ProcessCluster.run(words, Map.of("KUBECONFIG", folder + "/none"), folder, 60);
    }
}
