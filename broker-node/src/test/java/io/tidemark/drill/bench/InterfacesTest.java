package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.tidemark.console.api.Routes;
import io.tidemark.console.cluster.Backend;
import io.tidemark.docs.ScratchTree;
import io.tidemark.drill.bench.InterfaceRow.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeps the rows of {@link InterfacesMain} complete, and tests how its report judges them. */
@Tag("cluster")
class InterfacesTest {
    /** Returns the commands or routes that the rows of these kinds name. */
    private static List<String> named(Kind... kinds) throws IOException {
        return InterfaceRow.read(ScratchTree.ROOT).stream()
                .filter(row -> Set.of(kinds).contains(row.kind()))
                .flatMap(row -> Splitter.on(", ").splitToStream(row.what()))
                .toList();
    }

    @Test
    void everyCommandHasARow() throws IOException {
        List<String> commands = Files.readAllLines(ScratchTree.ROOT.resolve("scripts/completion.txt")).stream()
                .filter(line -> line.startsWith("tidemark "))
                .map(line -> line.substring("tidemark ".length(), line.indexOf(':')) + " ")
                .toList();
        List<String> rows = named(Kind.START, Kind.COMMAND, Kind.STREAM, Kind.HISTORY, Kind.UNTIMED);
        Stream<String> withoutRow =
                commands.stream().filter(command -> rows.stream().noneMatch(row -> (row + " ").startsWith(command)));

        assertThat(commands).contains("group lag ");
        assertThat(withoutRow)
                .as("commands without a row in " + InterfaceRow.FILE)
                .isEmpty();
    }

    @Test
    void everyRouteThatReadsHasARow() throws IOException {
        List<String> paths = new Routes(new Backend(0, null, null, null, null, null, null, null, null, null), null)
                .all().stream()
                        .filter(route -> route.method().equals("GET"))
                        .map(Routes.Route::path)
                        .toList();
        List<String> rows = named(Kind.CONSOLE, Kind.UNTIMED);
        Stream<String> withoutRow = paths.stream()
                .filter(path -> rows.stream().noneMatch(row -> row.matches(path.replace("*", "[^/]+") + "(\\?.*)?")));

        assertThat(paths).contains("topics/*");
        assertThat(withoutRow)
                .as("routes without a row in " + InterfaceRow.FILE)
                .isEmpty();
    }

    /** With 1,000 items each row took 0.2 s of time and of CPU, 100 MB and 10 requests. The other tool takes 3 s. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            COMMAND | 2.4 | 2.3 | 1200 | 110  |
            COMMAND | 3.1 | 1   | 100  | 10   | slower than the other tool
            COMMAND | 5.1 | 1   | 100  | 10   | over 5 s; slower than the other tool
            COMMAND | 1   | 2.5 | 100  | 10   | CPU grows faster than the input
            COMMAND | 1   | 1   | 1201 | 10   | memory grows faster than the input
            COMMAND | 1   | 1   | 100  | 111  | requests grow with the items
            CONSOLE | 1.1 | 0   | 0    | 0    | over 1 s
            HISTORY | 2.1 | 1   | 100  | 0    | over 2 s
            STREAM  | 60  | 2   | 100  | 5000 |
            STREAM  | 1   | 2.1 | 100  | 10   | over twice the other tool's CPU
            """)
    void reportNamesEachMissedTarget(
            Kind kind, double seconds, double cpuSeconds, double megabytes, long requests, String missed) {
        InterfacesReport report = new InterfacesReport();
        InterfaceRow row = new InterfaceRow(kind, "x", "y");
        report.line(row, 1_000, new Cost(0.2, 0.2, 100, 0, 10, null), null);

        String line = report.line(
                row,
                10_000,
                new Cost(seconds, cpuSeconds, megabytes, 0, requests, null),
                new Cost(3, 1, 0, 0, 0, null));

        assertThat(line).endsWith(row.name() + (missed == null ? "" : "  MISSED: " + missed));
    }
}
