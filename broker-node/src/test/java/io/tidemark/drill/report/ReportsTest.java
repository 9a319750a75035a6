package io.tidemark.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.drill.judge.Availability;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.judge.PartitionStateView;
import io.tidemark.drill.judge.TakeOver;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Bound;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.DrillReader;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Gauge;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

@Tag("core")
class ReportsTest {
    private static final long START = 1_000_000;
    private static final Drill DRILL = DrillReader.read("file", """
            name: example
            promise: What is <acked> & kept.
            cluster: {topics: [{name: t}, {name: u}]}
            workload:
              producers: [{name: p, acks: all}]
              processors: [{name: c, from: t, to: [u]}]
              tables: [{name: k}]
              queues: [{name: q}]
              consumers: [{name: w, queue: t}]
            steps: []
            length: 1s
            expect: {full-isr-ms: {most: 9, advisory: true}, t-0: {repeated: {most: 3}}}
            """);
    private static final PartitionStateView WHOLE = state(1, 1, 2, 3);

    @Test
    void drillHoldsOnlyIfEverythingIsAsExpected() {
        assertThat(outcome(all(Map.of()), 5, List.of()).held()).isTrue();
        assertThat(outcome(all(Map.of(Measure.LOST, 1L)), 5, List.of()).held()).isFalse();
        assertThat(outcome(all(Map.of()), 0, List.of()).held())
                .as("nothing acked proves nothing")
                .isFalse();
        assertThat(outcome(all(Map.of()), 5, List.of("a step failed")).held()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(Measure.class)
    void missingValueDoesNotHoldIfAnythingIsExpected(Measure measure) {
        EnumMap<Measure, Long> found = new EnumMap<>(all(Map.of()));
        found.remove(measure);
        boolean anything =
                measure.usual().equals(Bound.ANY) && measure != Measure.REPEATED && measure != Measure.FULL_ISR_MS;
        assertThat(outcome(found, 5, List.of(), false).held()).isEqualTo(anything);
        assertThat(outcome(found, 5, List.of(), true).held())
                .as("on Kafka")
                .isEqualTo(anything || measure == Measure.METADATA_DIFFERS);
    }

    /** Returns the usual value of each measure, overridden by the given ones. */
    static Map<Measure, Long> all(Map<Measure, Long> given) {
        EnumMap<Measure, Long> found = new EnumMap<>(Measure.class);
        for (Measure measure : Measure.values()) {
            found.put(measure, Math.max(0, measure.usual().least()));
        }
        found.putAll(given);
        return found;
    }

    /** The controller's clock was an hour slow when the leader changed. */
    @Test
    void changesAreInLogOrderWhateverTheirTimes() {
        TopicPartition id = new TopicPartition("t", 0);
        List<Change> changes = List.of(
                new Change(7, START + 900, id, state(2, 2, 3), state(2, 2), "AlterPartition", "second"),
                new Change(6, START - 3_600_000, id, WHOLE, state(2, 2, 3), "FenceBrokers", "first"));
        assertThat(outcome(all(Map.of()), 5, List.of(), false, changes).changes())
                .extracting(Change::words)
                .containsExactly("first", "second");
    }

    @Test
    void textNamesUnexplainedChanges() {
        String text = TextReport.of(outcome(Map.of(Measure.LOST, 2L), 5, List.of()));
        assertThat(text)
                .contains("NOT lost", "UNEXPLAINED", "<- kill 1", "+0.500 s t-0: broker 1 lost")
                .endsWith(TextReport.summary(outcome(Map.of(Measure.LOST, 2L), 5, List.of())) + "\n");
    }

    @Test
    void tornTransactionIsInEveryFormat() throws Exception {
        DrillOutcome outcome = outcome(all(Map.of(Measure.TORN, 2L)), 5, List.of());

        assertThat(TextReport.summary(outcome)).startsWith("NOT").contains(" 2 torn ");
        assertThat(HtmlReport.of(outcome)).contains("<tr class=\"bad\"><td>torn</td>");
        assertThat(new ObjectMapper()
                        .readTree(JsonReport.of(outcome))
                        .at("/measures/torn/value")
                        .asLong())
                .isEqualTo(2);
    }

    @Test
    void aMissedAdvisoryBoundIsMarkedAndTheDrillHolds() {
        DrillOutcome missed = outcome(all(Map.of(Measure.FULL_ISR_MS, 10L)), 5, List.of());

        assertThat(TextReport.summary(missed)).startsWith("HELD").endsWith("MISSED full-isr-ms");
        assertThat(TextReport.of(missed)).containsPattern("NOT full-isr-ms +10 +expected at most 9");
    }

    @Test
    void boundOfOnePartitionDecidesTheVerdict() {
        assertThat(outcome(all(Map.of(Measure.REPEATED, 3L)), 5, List.of()).held())
                .isTrue();
        DrillOutcome missed = outcome(all(Map.of(Measure.REPEATED, 4L)), 5, List.of());
        assertThat(missed.held()).isFalse();
        assertThat(TextReport.of(missed)).containsPattern("NOT repeated +4 +expected at most 3 +in t-0 alone");
    }

    @Test
    void everyFormatNamesTheRunAndExplainsItsGaps() {
        DrillOutcome outcome = outcome(all(Map.of()), 5, List.of());

        assertThat(List.of(TextReport.of(outcome), HtmlReport.of(outcome), JsonReport.of(outcome)))
                .allSatisfy(
                        report -> assertThat(report)
                                .contains(
                                        "1970-01-01T00:16:35Z",
                                        "Tidemark 9.9",
                                        "/drills/example.yaml",
                                        "start 1",
                                        "during kill 1; broker 2 became leader; 2 of 3 replicas in sync; 1 of 3 replicas in sync"));
        assertThat(TextReport.of(outcome))
                .contains(
                        "duration: 6.5 s",
                        "name: <example>",
                        "+0.600 s controller 102 takes over from controller 101",
                        "+0.001 s t-0: no ack for 1199 ms",
                        "+0.700 s t-0: no high watermark reported for 1300 ms");
        assertThat(HtmlReport.of(outcome)).contains("name: &lt;example&gt;");
    }

    @Test
    void jsonContainsTheVerdict() throws Exception {
        JsonNode json = new ObjectMapper().readTree(JsonReport.of(outcome(Map.of(Measure.LOST, 2L), 5, List.of())));
        assertThat(json.path("held").asBoolean(true)).isFalse();
        assertThat(json.path("measures").path("lost").path("value").asLong()).isEqualTo(2);
        assertThat(json.path("measures").path("vanished").path("value").isNull())
                .isTrue();
        assertThat(json.path("changes").get(0).path("explainedBy").asText()).isEqualTo("kill 1");
        assertThat(json.path("changes").get(1).path("explainedBy").isNull()).isTrue();
        assertThat(json.path("partitions").path("t-0").path("acksPer100Ms")).hasSize(20);
    }

    @Test
    void pageIsSelfContainedAndItsPictureWellFormed() throws Exception {
        String page = HtmlReport.of(outcome(all(Map.of()), 5, List.of()));
        assertThat(page)
                .contains("What is &lt;acked&gt; &amp; kept.", ">held<")
                .doesNotContain("<script", "<link", "src=");
        assertThat(page.replace("http://www.w3.org/2000/svg", "")).doesNotContain("http:", "https:", "url(h");
        Document svg = svg(page);
        List<Element> bands = rects(svg, "#c8553d");
        assertThat(bands).as("a wide band, its edge, and the legend").hasSize(3);
        // The load lasts 2 s and the fault from 0.5 s to 1.5 s, which is half of the picture.
        double whole = width(rects(svg, "#f3f5f7").get(0));
        assertThat(width(bands.get(0))).isBetween(whole * 0.49, whole * 0.51);
        assertThat(rects(svg, "#134f8c"))
                .as("leads: broker 1, then 2, and the legend")
                .hasSize(4);
    }

    private static Document svg(String page) throws Exception {
        String svg = page.substring(page.indexOf("<svg"), page.indexOf("</svg>") + 6);
        DocumentBuilder builder = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        return builder.parse(new InputSource(new StringReader(svg)));
    }

    @Test
    void pageOfASoakMarksItsBreachesAndEscapesTheirExamples() {
        assertThat(SoakPage.of(soak()))
                .contains(
                        "not held", "<tr class=\"bad\"><td>lost</td><td class=\"n\">2</td>", "<tr><td>duplicated</td>")
                .contains("offset &lt;7&gt;", "name: &lt;example&gt;", "<td>start 1</td>")
                .endsWith("</html>\n");
    }

    static SoakOutcome soak() {
        Breaches breaches = new Breaches(line -> {});
        breaches.add(Breach.LOST, 2, "offset <7>");
        List<Curve> curves = Stream.of(Gauge.values())
                .map(gauge -> new Curve(gauge, List.of(new Curve.Point(1_000, 3)), 60_000))
                .toList();
        RunRecord run = outcome(all(Map.of()), 5, List.of()).run();
        return new SoakOutcome(
                DRILL, run, 1, START, 60_000, breaches, Map.of("acked", 5L), List.of(), List.of(), curves);
    }

    private static List<Element> rects(Document svg, String fill) {
        List<Element> found = new ArrayList<>();
        NodeList rects = svg.getElementsByTagName("rect");
        for (int i = 0; i < rects.getLength(); i++) {
            Element rect = (Element) rects.item(i);
            if (rect.getAttribute("fill").equals(fill)) {
                found.add(rect);
            }
        }
        return found;
    }

    private static double width(Element rect) {
        return Double.parseDouble(rect.getAttribute("width"));
    }

    static DrillOutcome outcome(Map<Measure, Long> found, long acked, List<String> problems) {
        return outcome(found, acked, problems, false);
    }

    private static DrillOutcome outcome(Map<Measure, Long> found, long acked, List<String> problems, boolean kafka) {
        TopicPartition id = new TopicPartition("t", 0);
        List<Change> changes = List.of(
                new Change(1, START - 100, id, null, WHOLE, "CreateTopics", "created"),
                new Change(2, START + 500, id, WHOLE, state(2, 2, 3), "FenceBrokers", "broker 1 lost"),
                new Change(3, START + 900, id, state(2, 2, 3), state(2, 2), "AlterPartition", "leader 2 removes 3"));
        return outcome(found, acked, problems, kafka, changes);
    }

    private static DrillOutcome outcome(
            Map<Measure, Long> found, long acked, List<String> problems, boolean kafka, List<Change> changes) {
        TopicPartition id = new TopicPartition("t", 0);
        TreeMap<String, DrillOutcome.Partition> partitions = new TreeMap<>();
        partitions.put(
                "t-0",
                new DrillOutcome.Partition(
                        id,
                        changes,
                        new TreeMap<>(Map.of(START + 10, 5L, START + 700, 9L)),
                        new long[] {START + 1, START + 1200},
                        START + 2000,
                        new Availability(1199, START + 1),
                        found));
        return new DrillOutcome(
                DRILL,
                new RunRecord(
                        "/drills/example.yaml",
                        "name: <example>",
                        "Tidemark 9.9",
                        "started by the drill",
                        START - 5000,
                        List.of(new RunRecord.Entry(START + 1500, "start 1"))),
                kafka,
                START,
                START + 2000,
                List.of(new Fault(Action.KILL, START + 500, START + 1500, Set.of(1), "", "kill 1")),
                List.of(new TakeOver(START + 600, 101, 102, 2)),
                List.of(new RunRecord.Entry(START + 700, "broker 1 was killed or crashed\nit was over <soon>")),
                Optional.empty(),
                partitions,
                new EnumMap<>(found),
                Map.of(),
                problems,
                List.of(),
                acked,
                0);
    }

    private static PartitionStateView state(int leader, Integer... isr) {
        return new PartitionStateView(leader, 0, List.of(1, 2, 3), List.of(isr), List.of());
    }
}
