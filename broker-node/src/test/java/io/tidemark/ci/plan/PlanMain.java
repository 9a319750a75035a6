package io.tidemark.ci.plan;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Answers the questions of {@code .ci/run}, in the root of the sources, with one line for each item.
 *
 * <pre>
 * select WORD     the tests, drills and scripts that a subject, part or name stands for; status 2 if there are none
 * software WORD   the software that these need
 * order SECONDS   the parts in the order of their turns at that time, after a change of the files on standard input
 * list            each entry of the ring long with its subjects, and the names of all subjects
 * </pre>
 */
public final class PlanMain {
    private static final int WRONG_USAGE = 2;

    private PlanMain() {}

    public static void main(String[] arguments) throws IOException {
        Catalog catalog = new Catalog(Path.of("."));
        switch (arguments[0]) {
            case "select" -> select(catalog, arguments[1]);
            case "software" -> catalog.softwareOf(catalog.select(arguments[1])).forEach(System.out::println);
            case "order" -> order(catalog, Long.parseLong(arguments[1]));
            case "list" -> list(catalog);
            default -> throw new IllegalArgumentException("unknown question " + arguments[0]);
        }
    }

    private static void select(Catalog catalog, String word) {
        Catalog.Selection selection = catalog.select(word);
        if (selection.isEmpty()) {
            System.err.println(".ci/run: there is no subject, part, test class, drill or script \"" + word
                    + "\". The subjects are "
                    + String.join(", ", catalog.subjects().names()) + "; --list shows the rest.");
            System.exit(WRONG_USAGE);
        }
        selection.shortTests().forEach(name -> System.out.println("short " + name));
        selection.entries().forEach(System.out::println);
    }

    private static void order(Catalog catalog, long seconds) {
        List<String> changed = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .flatMap(file -> catalog.subjects().of(file).stream())
                .toList();
        Turns.order(catalog.parts(), changed, seconds).forEach((part, why) -> System.out.println(part + " " + why));
    }

    private static void list(Catalog catalog) {
        for (Entry entry : catalog.entries()) {
            System.out.println(entry.part() + " " + entry + "  # " + String.join(", ", catalog.subjectsOf(entry)));
        }
        System.out.println(
                "the subjects: " + String.join(", ", catalog.subjects().names()));
    }
}
