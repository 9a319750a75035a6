package io.tidemark.broker.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.oracle.SecuredNodes.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks Tidemark the questions that a real Kafka has answered, as users with no, some and all rights, and compares the
 * answers field by field (U3.5, U8.2). {@code differences.txt} lists the deliberate differences;
 * {@code scripts/dev/record-access.sh} records Kafka's answers anew.
 */
@Tag("long")
class AccessOfKafkaTest {
    private static Map<String, Map<String, JsonNode>> kafka;
    private static Map<String, Map<String, JsonNode>> tidemark;
    private static List<ApiKeys> offered;

    @BeforeAll
    static void ask(@TempDir Path root) throws IOException {
        kafka = Transcript.read(Interview.resource("kafka-answers.txt"));
        try (SecuredNodes nodes = new SecuredNodes(root, "SASL_PLAINTEXT")) {
            nodes.start(Scene.brokerProperties());
            tidemark = Interview.hold(nodes.port(Port.CLIENTS));
            try (RawClient client = new RawClient(nodes.port(Port.CLIENTS))) {
                ApiVersionsResponse versions =
                        (ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build((short) 0));
                offered = versions.data().apiKeys().stream()
                        .map(api -> ApiKeys.forId(api.apiKey()))
                        .toList();
            }
        }
        // For whoever studies a failure.
        Files.writeString(Path.of("target", "tidemark-answers.txt"), Transcript.write(tidemark));
    }

    @Test
    void kafkaHasAnsweredTheseQuestions() {
        assertThat(kafka.keySet())
                .as("the recorded questions; scripts/dev/record-access.sh records them anew")
                .containsExactlyElementsOf(tidemark.keySet());
    }

    @Test
    void everyOfferedApiIsAsked() throws IOException {
        Set<ApiKeys> asked = new TreeSet<>(Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE));
        Interview.questions().forEach(question -> asked.add(question.api()));
        assertThat(offered).isNotEmpty().isSubsetOf(asked);
    }

    @Test
    void answersDifferOnlyDeliberately() throws IOException {
        List<String> differences = differences();
        Files.write(Path.of("target", "differences-from-kafka.txt"), differences);
        for (Pattern rule : deliberate()) {
            differences.removeIf(rule.asMatchPredicate());
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void everyDeliberateDifferenceExists() throws IOException {
        List<String> differences = differences();
        assertThat(deliberate())
                .filteredOn(rule -> differences.stream().noneMatch(rule.asMatchPredicate()))
                .isEmpty();
    }

    private static List<Pattern> deliberate() throws IOException {
        return Interview.resource("differences.txt")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Pattern::compile)
                .toList();
    }

    /** Returns a line for each field that differs: {@code QUESTION; USER; FIELD: KAFKA'S VALUE -> TIDEMARK'S VALUE}. */
    private static List<String> differences() {
        List<String> differences = new ArrayList<>();
        kafka.forEach((question, answers) -> answers.forEach((user, answer) -> {
            Map<String, String> theirs = Fields.byPath(answer);
            Map<String, String> ours = Fields.byPath(tidemark.get(question).get(user));
            Set<String> paths = new TreeSet<>(theirs.keySet());
            paths.addAll(ours.keySet());
            paths.removeIf(path -> Objects.equals(theirs.get(path), ours.get(path)));
            for (String path : paths) {
                differences.add("%s; %s; %s: %s -> %s"
                        .formatted(question, user, path, theirs.getOrDefault(path, "-"), ours.getOrDefault(path, "-")));
            }
        }));
        return differences;
    }
}
