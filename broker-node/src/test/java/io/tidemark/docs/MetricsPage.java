package io.tidemark.docs;

import io.tidemark.node.MetricName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the manual's tables of metrics, which are written by hand: each part of a node names its own metrics. */
public final class MetricsPage {
    /** A row without an MBean continues the row above. */
    private static final Pattern ROW = Pattern.compile("\\| (?:`([\\w.]+):type=([\\w-]+)[^|]*)?\\|([^|]*)\\|.*");

    private static final Pattern NAME = Pattern.compile("`([\\w-]+)[^`]*`");

    private MetricsPage() {}

    /** Returns the metrics of the pages, without their tags. */
    public static List<MetricName> metrics() {
        List<MetricName> metrics = new ArrayList<>();
        String group = null;
        String type = null;
        for (String line : Stream.of("metrics.md", "controller-metrics.md", "tier-metrics.md")
                .flatMap(page -> Tree.read(Tree.SOURCES.root().resolve("docs/reference/" + page))
                        .lines())
                .toList()) {
            Matcher row = ROW.matcher(line);
            if (!row.matches()) {
                continue;
            }
            if (row.group(1) != null) {
                group = row.group(1);
                type = row.group(2);
            }
            for (Matcher name = NAME.matcher(row.group(3)); name.find(); ) {
                metrics.add(MetricName.of(group, type, name.group(1)));
            }
        }
        return metrics;
    }
}
