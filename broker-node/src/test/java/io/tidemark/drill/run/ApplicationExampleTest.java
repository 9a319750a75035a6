package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.tidemark.broker.TestSoftware;
import io.tidemark.server.NodeClasses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

/** The drill names the six mistakes of the example application, and passes the mended one. */
@Tag("long")
class ApplicationExampleTest {
    @TempDir
    Path report;

    private String drill(int status, Map<String, String> more) throws Exception {
        TestSoftware.require(TestSoftware.CONFLUENT_KAFKA);
        Map<String, String> variables = new HashMap<>(more);
        variables.put("CLASSPATH", NodeClasses.environment().get("TIDEMARK_CLASSPATH"));
        variables.put("PYTHON", "/usr/bin/python3");
        return new Scripts(Path.of("../docs/examples/payments"), variables)
                .expect(status, "drill", "run", "payments.yaml", "--report", report.toString());
    }

    private int failuresInXml() throws Exception {
        Document xml = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(report.resolve("payments.xml").toFile());
        return xml.getElementsByTagName("failure").getLength();
    }

    @Test
    void eachMistakeIsNamedWithItsRemedy() throws Exception {
        String output = drill(1, Map.of());
        JsonNode findings =
                Tool.json(Files.readString(report.resolve("payments.json"))).at("/application/findings");
        assertThat(Streams.stream(findings)
                        .map(one -> one.get("kind").asText() + " "
                                + one.get("subject").asText() + ": "
                                + one.get("remedy").asText()))
                .as(output)
                .satisfiesExactlyInAnyOrder(
                        one -> assertThat(one).startsWith("acks checkout: set acks=all"),
                        one -> assertThat(one).startsWith("refused fees: handle the error"),
                        one -> assertThat(one).startsWith("waited payouts: lower request.timeout.ms, which is 30000"),
                        one -> assertThat(one).startsWith("open-transaction settlements: commit or abort"),
                        one -> assertThat(one).startsWith("skipped ledger: go on at the committed offset"),
                        one -> assertThat(one).startsWith("idempotence receipts: set enable.idempotence=true"),
                        one -> assertThat(one).startsWith("check check: "));
        assertThat(failuresInXml()).isEqualTo(findings.size());
        String payment =
                Files.readAllLines(report.resolve("payments-app/booked.txt")).getFirst();
        assertThat(report.resolve("payments.html"))
                .content()
                .contains("group ledger</text>", "kill-app ledger</text>", "sent no heartbeats")
                .doesNotContain(payment);
    }

    @Test
    void mendedApplicationPasses() throws Exception {
        assertThat(drill(0, Map.of("MENDED", "1"))).contains("the brokers saw no mistake", "the check has passed");
        assertThat(failuresInXml()).isZero();
    }
}
