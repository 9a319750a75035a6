package io.tidemark.docs;

import static io.tidemark.docs.Table.code;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Generates the reference of a script from the comment at its head, which is also its answer to --help. */
final class ScriptHelp {
    private ScriptHelp() {}

    /** The comment has paragraphs: a summary, the usage, and then the commands if the script lists any. */
    static String section(String script) {
        String[] paragraphs = Tree.read(Tree.SOURCES.root().resolve("scripts").resolve(script))
                .lines()
                .skip(1)
                .takeWhile(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("# ?", ""))
                .collect(Collectors.joining("\n"))
                .split("\n\n", -1);
        String usage = paragraphs[1].replaceAll("(?m)^(usage: | {7})", "    ");
        String section = "## " + script + "\n\n" + paragraphs[0] + "\n\n" + usage + "\n";
        return paragraphs[2].matches("(?s) {2}[a-z].*") ? section + "\n" + commands(paragraphs[2]) : section;
    }

    /** A command is indented by two blanks. Its description follows after two blanks, or on lines that are indented more. */
    private static Table commands(String paragraph) {
        Table table = new Table("command", "what it does");
        for (String entry : paragraph.strip().split("\n {2}(?! )", -1)) {
            List<String> parts = new ArrayList<>(List.of(entry.split("\\s{2,}", -1)));
            String command = parts.remove(0);
            table.row(code(command), String.join(" ", parts));
        }
        return table;
    }
}
