package io.tidemark.drill.bench;

import com.google.common.collect.Iterables;
import io.tidemark.drill.bench.Alternation.Block;
import io.tidemark.drill.bench.Alternation.Done;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Formats the blocks that an {@link Alternation} has measured as a table. */
final class AgainstReport {
    private record Row(String title, ToDoubleFunction<Done> figure) {}

    private static final List<Row> ROWS = List.of(
            new Row("speed, MB/s", done -> 1e3 * done.gb() / done.effort().seconds()),
            new Row("CPU of all servers, s/GB", done -> done.effort().cpu() / done.gb()),
            new Row(
                    "  without the compilers",
                    done -> (done.effort().loops() + done.effort().others()) / done.gb()),
            new Row("  event loops", done -> done.effort().loops() / done.gb()),
            new Row("  other threads", done -> done.effort().others() / done.gb()),
            new Row("switches to loops, per MB", done -> done.effort().switches() / done.gb() / 1e3));

    private static final List<Row> ACK_ROWS = List.of(
            new Row("time to the ack, median, ms", done -> done.ackMs(50)), new Row("  p99", done -> done.ackMs(99)));

    private AgainstReport() {}

    /** @param rounds the blocks of each pair of clusters */
    static String of(String work, List<List<Block>> rounds) {
        List<Block> blocks = rounds.stream().flatMap(List::stream).toList();
        StringBuilder text = new StringBuilder(
                String.format(Locale.ROOT, "%n%-28s %9s %9s  ratio (range of 95 %%)%n", work, "own", "other"));
        boolean timed = !blocks.getFirst().own().ackMs().isEmpty();
        for (Row row : timed ? Iterables.concat(ACK_ROWS, ROWS) : ROWS) {
            Ratio ratio = Alternation.ratio(blocks, row.figure);
            text.append(String.format(
                    Locale.ROOT,
                    "%-28s %9.2f %9.2f  %s%s%s%n",
                    row.title,
                    row.figure.applyAsDouble(sum(blocks, Block::own)),
                    row.figure.applyAsDouble(sum(blocks, Block::other)),
                    ratio,
                    ratio.differs() ? " differs" : " no proven difference",
                    rounds.size() == 1 ? "" : "; rounds: " + ofEach(rounds, row)));
        }
        return text.toString();
    }

    private static Done sum(List<Block> blocks, Function<Block, Done> side) {
        return blocks.stream().map(side).reduce(Done.NOTHING, Done::plus);
    }

    private static String ofEach(List<List<Block>> rounds, Row row) {
        return rounds.stream()
                .map(blocks -> String.format(
                        Locale.ROOT,
                        "%.3f",
                        Alternation.ratio(blocks, row.figure).mean()))
                .collect(Collectors.joining(", "));
    }
}
