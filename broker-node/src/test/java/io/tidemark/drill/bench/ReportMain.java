package io.tidemark.drill.bench;

import io.tidemark.node.ProcessStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the recorded figures into a table and JSON: the median of each, the ratio of Tidemark to Kafka, and the target.
 */
public final class ReportMain {
    private static final String TIDEMARK = "tidemark";
    private static final String KAFKA = "kafka";
    private static final String KAFKA_EQUAL = "kafka-equal";
    private static final String KAFKA_SYNC = "kafka-sync";

    /** Each of these has columns only if it was measured. */
    private static final List<String> FURTHER = List.of(KAFKA_EQUAL, KAFKA_SYNC, "tidemark-replicated");

    /** Bare sockets and files, not a cluster: the values appear in the first column and are not compared with Kafka. */
    private static final String BARE = "bare";

    private final Map<Figure, Map<String, List<Double>>> values;
    private final List<String> settings;
    private final DiskModel disk;

    private ReportMain(Map<Figure, Map<String, List<Double>>> values, List<String> settings) {
        this.values = values;
        this.settings = settings;
        this.disk = settings.stream()
                .filter(setting -> setting.startsWith("disk="))
                .map(setting -> DiskModel.named(setting.substring("disk=".length())))
                .findAny()
                .orElse(DiskModel.REAL);
    }

    /**
     * Takes three kinds of arguments: the file of figures, the file for JSON, and the settings as {@code name=value}.
     */
    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        ReportMain report = read(
                Files.readAllLines(Path.of(arguments[0])), List.of(arguments).subList(2, arguments.length));
        System.out.print(report.table());
        Files.writeString(Path.of(arguments[1]), report.json());
    }

    static ReportMain read(List<String> lines, List<String> settings) {
        Map<Figure, Map<String, List<Double>>> values = lines.stream()
                .map(line -> line.split("\t"))
                .collect(Collectors.groupingBy(
                        words -> Figure.valueOf(words[1]),
                        TreeMap::new,
                        Collectors.groupingBy(
                                words -> words[0],
                                Collectors.mapping(words -> Double.parseDouble(words[2]), Collectors.toList()))));
        return new ReportMain(values, settings);
    }

    String table() {
        List<String> others = Stream.concat(Stream.of(KAFKA), FURTHER.stream().filter(this::wasMeasured))
                .toList();
        StringBuilder table = new StringBuilder(start("work (medians)", "unit", TIDEMARK));
        others.forEach(other -> table.append(columns(other, other, "ratio")));
        table.append("  mark\n");
        for (Figure figure : values.keySet()) {
            double ours = ours(figure);
            table.append(start(figure.title(), figure.unit(), shown(ours)));
            for (String other : others) {
                table.append(columns(other, shown(median(figure, other)), shown(ours / median(figure, other))));
            }
            table.append(end(figure.mark(disk), ours, median(figure, KAFKA)));
        }
        return table + toSyncingKafka() + limit();
    }

    private static String start(String title, String unit, String ours) {
        return String.format("%-52s %-12s %12s", title, unit, ours);
    }

    private static String columns(String target, String value, String ratio) {
        return String.format(" %" + Math.max(12, target.length()) + "s %7s", value, ratio);
    }

    private static String end(Mark mark, double ours, double theirs) {
        boolean compared = !Double.isNaN(ours) && (!mark.needsKafka() || !Double.isNaN(theirs));
        return "  " + mark + (compared && !mark.isReached(ours, theirs) ? "  MISSED" : "") + "\n";
    }

    private boolean wasMeasured(String target) {
        return values.values().stream().anyMatch(byTarget -> byTarget.containsKey(target));
    }

    /** Returns a line that compares the default producer with that on a Kafka that syncs, if that was measured. */
    private String toSyncingKafka() {
        if (!values.getOrDefault(Figure.EVERYDAY, Map.of()).containsKey(KAFKA_SYNC)) {
            return "";
        }
        double ours = ours(Figure.EVERYDAY);
        double theirs = median(Figure.EVERYDAY, KAFKA_SYNC);
        return start("default producer, to kafka-sync in place of kafka", Figure.EVERYDAY.unit(), shown(ours))
                + columns(KAFKA, shown(theirs), shown(ours / theirs))
                + end(Figure.TO_SYNCING_KAFKA, ours, theirs);
    }

    /** Returns a line that compares both with the CPU time of bare sockets and files, if that was measured. */
    private String limit() {
        if (!values.containsKey(Figure.BARE_GROWING) || !values.containsKey(Figure.CPU_1000)) {
            return "";
        }
        double bare = median(Figure.BARE_GROWING, BARE);
        return String.format(
                Locale.ROOT,
                "%-52s %-12s %12s %12s%n",
                "CPU at 1000 B to bare sockets, growing files",
                "times",
                shown(median(Figure.CPU_1000, TIDEMARK) / bare),
                shown(median(Figure.CPU_1000, KAFKA) / bare));
    }

    private double ours(Figure figure) {
        return median(figure, values.get(figure).containsKey(BARE) ? BARE : TIDEMARK);
    }

    String json() {
        String rows = values.entrySet().stream()
                .map(entry -> json(entry.getKey(), entry.getValue()))
                .collect(Collectors.joining(",\n    ", "[\n    ", "\n  ]"));
        String facts = settings.stream()
                .map(setting -> setting.split("=", 2))
                .map(words -> quoted(words[0]) + ": " + quoted(words[1]))
                .collect(Collectors.joining(",\n    ", "{\n    ", "\n  }"));
        return "{\n  \"settings\": " + facts + ",\n  \"figures\": " + rows + "\n}\n";
    }

    private String json(Figure figure, Map<String, List<Double>> byTarget) {
        double ours = ours(figure);
        double theirs = median(figure, KAFKA);
        String measured = byTarget.entrySet().stream()
                .map(entry -> quoted(entry.getKey()) + ": " + entry.getValue())
                .collect(Collectors.joining(", ", "{", "}"));
        return "{\"figure\": " + quoted(figure.name())
                + ", \"title\": " + quoted(figure.title().strip())
                + ", \"unit\": " + quoted(figure.unit())
                + ", \"tidemark\": " + number(ours)
                + ", \"kafka\": " + number(theirs)
                + ", \"ratio\": " + number(ours / theirs)
                + ", \"kafkaEqual\": " + number(median(figure, KAFKA_EQUAL))
                + ", \"mark\": " + quoted(figure.mark(disk).toString())
                + ", \"reached\": " + figure.mark(disk).isReached(ours, theirs)
                + ", \"values\": " + measured + "}";
    }

    /** Returns the median of the target's values; NaN if there are none. */
    private double median(Figure figure, String target) {
        List<Double> sorted = values.get(figure).getOrDefault(target, List.of()).stream()
                .sorted()
                .toList();
        if (sorted.isEmpty()) {
            return Double.NaN;
        }
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    private static String shown(double value) {
        if (!Double.isFinite(value)) {
            return "-";
        }
        return String.format(Locale.ROOT, Math.abs(value) >= 1000 ? "%,.0f" : "%.2f", value);
    }

    private static String number(double value) {
        return Double.isFinite(value) ? Double.toString(value) : "null";
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
