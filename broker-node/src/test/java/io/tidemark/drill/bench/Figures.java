package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;

/** Appends measured values to a file, one line each (target, figure, value), and prints them. */
final class Figures {
    private final Path file;
    private final String target;
    private int added;

    Figures(Path file, String target) {
        this.file = file;
        this.target = target;
    }

    void add(Figure figure, double value) {
        try {
            Files.writeString(
                    file,
                    target + "\t" + figure + "\t" + value + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        added++;
        tell(String.format(Locale.ROOT, "%s: %.3f %s", figure.title(), value, figure.unit()));
    }

    /** Removes the values that this object has added. */
    void withdraw() {
        if (added == 0) {
            return;
        }
        try {
            List<String> lines = Files.readAllLines(file);
            Files.write(file, lines.subList(0, lines.size() - added));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        added = 0;
    }

    /** Returns the last value of the figure for this target, which an earlier process may have added. */
    double last(Figure figure) {
        String start = target + "\t" + figure + "\t";
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith(start))
                    .map(line -> Double.parseDouble(line.substring(start.length())))
                    .reduce((earlier, later) -> later)
                    .orElseThrow(() -> new DrillException(figure + " was not measured on " + target));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void tell(String line) {
        System.out.println("  [" + target + "] " + line);
        System.out.flush();
    }
}
