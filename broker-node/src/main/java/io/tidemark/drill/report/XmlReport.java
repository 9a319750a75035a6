package io.tidemark.drill.report;

import com.google.common.base.CharMatcher;
import io.tidemark.drill.plan.ApplicationOptions;
import io.tidemark.drill.report.DrillOutcome.Line;
import io.tidemark.tool.watch.judge.Finding;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** Shows the outcome of a drill as JUnit XML, for a CI job. It has a failed case exactly if the drill has not held. */
public final class XmlReport {
    /** XML 1.0 cannot hold the other control characters, not even escaped. */
    private static final CharMatcher ILLEGAL =
            CharMatcher.javaIsoControl().and(CharMatcher.noneOf("\n\t")).or(CharMatcher.inRange('\uFFFE', '\uFFFF'));

    /** @param failure null if the case has passed */
    private record Case(String part, String name, String failure, String output) {}

    private XmlReport() {}

    public static String of(DrillOutcome outcome) {
        List<Case> cases = new ArrayList<>();
        List<String> problems = new ArrayList<>(outcome.problems());
        if (outcome.acked() == 0) {
            problems.add("no record was acknowledged");
        }
        cases.add(new Case("cluster", "steps", problems.isEmpty() ? null : String.join("; ", problems), ""));
        outcome.lines().forEach(line -> cases.add(measure(line, "")));
        outcome.linesByPartition()
                .forEach((name, lines) -> lines.forEach(line -> cases.add(measure(line, " in " + name))));
        outcome.application().ifPresent(application -> addCases(application, cases));
        try {
            return write(outcome, cases);
        } catch (XMLStreamException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Case measure(Line line, String where) {
        String words = line.value().map(String::valueOf).orElse("not measured") + ", expected " + line.expected();
        return new Case("cluster", line.measure().key() + where, line.failsTheDrill() ? words : null, words);
    }

    /** A client, a group and the check each have one case, whose name stays whether it passes or not. */
    private static void addCases(ApplicationOutcome application, List<Case> cases) {
        Map<String, String> outputs = new LinkedHashMap<>();
        Map<String, String> failures = new HashMap<>();
        List<ApplicationOutcome.Row> rows = application.rows();
        rows.forEach(row -> outputs.put(row.name(), row.what() + "\n" + String.join("\n", row.figures())));
        application.plan().check().ifPresent(_ -> outputs.putIfAbsent(ApplicationOptions.CHECK, ""));
        for (Finding finding : application.watch().findings()) {
            String name = rows.stream()
                    .filter(row -> row.subject().equals(finding.subject())
                            && finding.seen().startsWith(row.name()))
                    .map(ApplicationOutcome.Row::name)
                    .findFirst()
                    .orElse(
                            finding.kind() == Finding.Kind.CHECK
                                    ? ApplicationOptions.CHECK
                                    : finding.kind().key() + " " + finding.subject());
            outputs.merge(name, application.fails(finding) ? "" : "\nallowed: " + finding.words(), String::concat);
            if (application.fails(finding)) {
                failures.merge(name, finding.words(), (first, second) -> first + "; " + second);
            }
        }
        outputs.forEach((name, output) -> cases.add(new Case("application", name, failures.get(name), output)));
    }

    private static String write(DrillOutcome outcome, List<Case> cases) throws XMLStreamException {
        StringWriter text = new StringWriter();
        XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
        xml.writeStartDocument("UTF-8", "1.0");
        xml.writeStartElement("testsuite");
        xml.writeAttribute("name", outcome.drill().name());
        xml.writeAttribute("tests", Integer.toString(cases.size()));
        xml.writeAttribute(
                "failures",
                Long.toString(
                        cases.stream().filter(one -> one.failure() != null).count()));
        xml.writeAttribute("errors", "0");
        xml.writeAttribute("time", Double.toString(outcome.run().durationMs() / 1000.0));
        for (Case one : cases) {
            xml.writeCharacters("\n  ");
            xml.writeStartElement("testcase");
            xml.writeAttribute("classname", outcome.drill().name() + "." + one.part());
            xml.writeAttribute("name", ILLEGAL.replaceFrom(one.name(), '?'));
            if (one.failure() != null) {
                xml.writeEmptyElement("failure");
                xml.writeAttribute("message", ILLEGAL.replaceFrom(one.failure(), '?'));
            }
            if (!one.output().isEmpty()) {
                xml.writeStartElement("system-out");
                xml.writeCharacters(ILLEGAL.replaceFrom(one.output(), '?'));
                xml.writeEndElement();
            }
            xml.writeEndElement();
        }
        xml.writeCharacters("\n");
        xml.writeEndDocument();
        xml.close();
        return text + "\n";
    }
}
