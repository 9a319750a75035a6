package io.tidemark.docs;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.Collections;
import java.util.stream.Stream;

/** Builds a Markdown table. */
final class Table {
    private final StringBuilder text = new StringBuilder();

    Table(String... headings) {
        row(headings);
        row(Collections.nCopies(headings.length, "---").toArray(String[]::new));
    }

    void row(String... cells) {
        text.append(Stream.of(cells).map(cell -> cell.replace("|", "\\|")).collect(joining(" | ", "| ", " |\n")));
    }

    static String code(String word) {
        return "`" + word + "`";
    }

    static String code(Collection<String> words) {
        return words.stream().map(Table::code).collect(joining(", "));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
