package io.tidemark.drill.bench;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * One line of {@link #FILE}: a command, a page or a call of Kafka's admin client that {@link InterfacesMain} measures.
 *
 * @param beside a tool that does the same; empty if there is none
 */
record InterfaceRow(Kind kind, String what, String beside) {
    static final String FILE = "broker-node/src/test/resources/io/tidemark/drill/bench/interfaces.txt";

    /** Says how a row is called, and which targets it has. */
    enum Kind {
        /** A command whose time on the smallest cluster is mostly its start. */
        START(5),
        COMMAND(5),
        /** A command that moves many records. Its CPU is judged, and not its time. */
        STREAM(Double.POSITIVE_INFINITY),
        /** A command that reads the long metadata log. */
        HISTORY(2),
        /** A path of a broker's health port. */
        PAGE(1),
        /** A route of the console's API. */
        CONSOLE(1),
        /** One of the {@link AdminCalls}. */
        ADMIN(5),
        /** Commands or routes, with commas, that are left out. */
        UNTIMED(0);

        final double mostSeconds;

        Kind(double mostSeconds) {
            this.mostSeconds = mostSeconds;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static List<InterfaceRow> read(Path root) throws IOException {
        return Files.readAllLines(root.resolve(FILE)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> Splitter.on('|').trimResults().splitToList(line + "|"))
                .map(cells -> new InterfaceRow(
                        Kind.valueOf(cells.get(0).toUpperCase(Locale.ROOT)), cells.get(1), cells.get(2)))
                .toList();
    }

    String name() {
        return kind + " " + what;
    }
}
