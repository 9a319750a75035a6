package io.tidemark.tool.cli.common;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds the rows of a report, which is printed as columns or as a list of JSON objects. */
public final class Table {
    private final List<String> fields;
    private final List<Map<String, Object>> rows = new ArrayList<>();

    /** @param fields the names in JSON; {@code lagSeconds} has the heading LAG-SECONDS */
    public Table(String... fields) {
        this.fields = List.of(fields);
    }

    /**
     * Returns a JSON object of names and values that alternate. This suits a few fields, or fields that vary; otherwise
     * write a record that implements {@code Json.Output}.
     */
    public static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** Takes null for a value that is not known. */
    public void row(Object... values) {
        Map<String, Object> row = new LinkedHashMap<>();
        for (int i = 0; i < values.length; i++) {
            row.put(fields.get(i), values[i]);
        }
        rows.add(row);
    }

    public List<Map<String, Object>> rows() {
        return rows;
    }

    /** Leaves out the columns that are empty in all rows. */
    public List<String> lines() {
        List<StringBuilder> lines =
                Stream.generate(StringBuilder::new).limit(rows.size() + 1L).toList();
        for (String field : fields) {
            List<String> cells = new ArrayList<>();
            rows.forEach(row -> cells.add(cell(row.get(field))));
            if (!cells.isEmpty() && cells.stream().allMatch(String::isEmpty)) {
                continue;
            }
            cells.add(0, field.replaceAll("[A-Z]", "-$0").toUpperCase(Locale.ROOT));
            int width = cells.stream().mapToInt(String::length).max().orElseThrow() + 2;
            for (int i = 0; i < cells.size(); i++) {
                lines.get(i)
                        .append(cells.get(i))
                        .append(" ".repeat(width - cells.get(i).length()));
            }
        }
        return lines.stream().map(line -> line.toString().stripTrailing()).toList();
    }

    private static String cell(Object value) {
        if (value instanceof List<?> list) {
            return list.stream()
                    .map(Table::cell)
                    .collect(Collectors.joining(list.stream().allMatch(Number.class::isInstance) ? "," : "; "));
        }
        return value == null ? "-" : Text.printable(value.toString());
    }
}
