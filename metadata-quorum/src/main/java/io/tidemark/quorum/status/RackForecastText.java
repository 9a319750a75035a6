package io.tidemark.quorum.status;

import com.google.common.collect.ImmutableMap;
import io.tidemark.model.codec.Json;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats a {@link RackForecast} as a table and as JSON. */
final class RackForecastText {
    private RackForecastText() {}

    static void print(PrintStream out, RackForecast forecast) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("rack", "brokers", "controllers", "if it is lost")));
        for (RackForecast.Row row : forecast.racks()) {
            rows.add(List.of(
                    row.rack(),
                    ids(row.brokers()),
                    ids(row.controllers()),
                    row.lines().get(0)));
            row.lines().stream().skip(1).forEach(line -> rows.add(List.of("", "", "", line)));
        }
        String format = IntStream.range(0, 3)
                .mapToObj(column -> "%-"
                        + rows.stream()
                                .mapToInt(row -> row.get(column).length())
                                .max()
                                .orElseThrow() + "s  ")
                .collect(Collectors.joining("", "", "%s%n"));
        if (!forecast.racks().isEmpty()) {
            rows.forEach(row -> out.printf(format, row.toArray()));
        }
        forecast.notes().forEach(note -> out.println("note: " + note));
    }

    private static String ids(List<Integer> nodes) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    static String json(RackForecast forecast) {
        return Json.of(ImmutableMap.of(
                "safe", forecast.safe(),
                "racks", forecast.racks().stream().map(RackForecastText::json).toList(),
                "notes", forecast.notes()));
    }

    private static Map<String, Object> json(RackForecast.Row row) {
        return ImmutableMap.of(
                "rack", row.rack(),
                "brokers", row.brokers(),
                "controllers", row.controllers(),
                "now", json(row.now()),
                "worst", json(row.worst()),
                "risks", row.risks().stream().map(RackForecastText::json).toList(),
                "lines", row.lines());
    }

    private static Map<String, Object> json(RackForecast.Outcome outcome) {
        return ImmutableMap.of(
                "losesRecords", outcome.losesRecords(),
                "stopsWrites", outcome.stopsWrites(),
                "pauseMs", outcome.pauseMs());
    }

    private static Map<String, Object> json(RackForecast.Risk risk) {
        return ImmutableMap.of(
                "losesRecords", risk.losesRecords(),
                "lasting", risk.lasting(),
                "topics", risk.topics(),
                "text", risk.text());
    }
}
