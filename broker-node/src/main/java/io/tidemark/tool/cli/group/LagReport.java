package io.tidemark.tool.cli.group;

import com.google.common.base.Strings;
import io.tidemark.model.GroupPace;
import io.tidemark.tool.cli.common.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds the rows of {@code tidemark group lag}. The text has the worst partition first. The JSON keeps the order of
 * names, on which scripts may rely, and also has the figures behind each verdict.
 */
final class LagReport {
    private static final String[] COLUMNS = {
        "group", "topic", "partition", "committed", "end", "lag", "lagSeconds", "client", "progress", "causes"
    };
    /** Rows without a verdict keep their order. */
    private static final Comparator<Row> WORST_FIRST = Comparator.comparing(Row::pace, GroupPace.WORST_FIRST)
            .thenComparingLong(row -> row.pace == null || row.lagSeconds == null ? 0 : -row.lagSeconds);

    /** One partition of one group. Unknown values are null. */
    record Row(
            String group,
            TopicPartition partition,
            Long committed,
            Long end,
            Long lag,
            Long lagSeconds,
            String client,
            GroupPace pace,
            String transactionalId,
            List<String> causes) {
        private String words() {
            return pace == null ? "" : pace.words();
        }

        private void addTo(Table table) {
            table.row(
                    group,
                    partition.topic(),
                    partition.partition(),
                    committed,
                    end,
                    lag,
                    lagSeconds,
                    client,
                    words(),
                    causes);
        }

        private Map<String, Object> json() {
            Table table = new Table(COLUMNS);
            addTo(table);
            Map<String, Object> fields = table.rows().get(0);
            fields.put("progress", Strings.emptyToNull(words()));
            fields.put("state", pace == null ? null : pace.state().name());
            fields.put("noProgressSeconds", pace == null ? null : pace.stillMs() / 1_000);
            fields.put("noProgressAtLeast", pace == null ? null : pace.atLeast());
            fields.put("readPerSecond", pace == null ? null : pace.read());
            fields.put("writtenPerSecond", pace == null ? null : pace.written());
            fields.put("transactionalId", transactionalId);
            return fields;
        }
    }

    private final List<Row> rows = new ArrayList<>();

    void add(Row row) {
        rows.add(row);
    }

    List<Map<String, Object>> json() {
        return rows.stream().map(Row::json).toList();
    }

    List<String> lines() {
        Table table = new Table(COLUMNS);
        rows.stream().sorted(WORST_FIRST).forEachOrdered(row -> row.addTo(table));
        return table.lines();
    }
}
