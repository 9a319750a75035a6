package io.tidemark.drill.report;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Trouble;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;

/** Shows the outcome of a soak as JSON, for programs; docs/reference/drill-everything.md describes the fields. */
public final class SoakJson {
    private SoakJson() {}

    private record Measure(long value, boolean holds, Iterable<String> examples) {}

    private record Fault(String action, String words, long startMs, long endMs) {
        Fault(Trouble.Span span) {
            this(span.trouble().key(), span.words(), span.fromMs(), span.toMs());
        }
    }

    private record Shape(
            String unit,
            String trend,
            Double after20Minutes,
            Double atTheEnd,
            Double growth,
            int slack,
            Iterable<Curve.Point> points) {
        Shape(Curve curve) {
            this(
                    curve.gauge().unit(),
                    curve.trend().name().toLowerCase(Locale.ROOT),
                    orNull(curve.at(SoakOutcome.WARM_MS)),
                    orNull(curve.at(curve.lengthMs())),
                    orNull(curve.growth()),
                    curve.gauge().slack(),
                    curve.points());
        }
    }

    /** Returns one JSON object. */
    public static String of(SoakOutcome outcome) {
        Map<String, Object> root = JsonReport.head(outcome.drill(), false, outcome.held(), outcome.run());
        root.put("seed", outcome.seed());
        root.put("startMs", outcome.startMs());
        root.put("endMs", outcome.startMs() + outcome.lengthMs());
        root.put("work", outcome.work());
        Map<String, Measure> measures = new LinkedHashMap<>();
        for (Breach breach : Breach.values()) {
            long count = outcome.breaches().count(breach);
            measures.put(
                    breach.key(),
                    new Measure(count, count == 0, outcome.breaches().examples(breach)));
        }
        root.put("measures", measures);
        root.put("faults", outcome.troubles().stream().map(Fault::new).toList());
        root.put("latency", outcome.latencies());
        Map<String, Shape> curves = new LinkedHashMap<>();
        outcome.curves().forEach(curve -> curves.put(curve.gauge().key(), new Shape(curve)));
        root.put("curves", curves);
        return JsonReport.write(root);
    }

    private static Double orNull(OptionalDouble value) {
        return value.isPresent() ? value.getAsDouble() : null;
    }
}
