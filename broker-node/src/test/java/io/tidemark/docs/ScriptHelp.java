package io.tidemark.docs;

import static io.tidemark.docs.Table.code;

import io.tidemark.quorum.inspect.MetadataTool;
import io.tidemark.tool.log.LogTool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Generates the reference of a script from the comment at its head, which is also its answer to --help. */
final class ScriptHelp {
    /** The command that runs each script. The manual names only the commands. */
    private static final Map<String, String> COMMANDS = new TreeMap<>(Map.of(
            "class-archives.sh", "tidemark cache",
            "cluster.sh", "tidemark cluster",
            "drill.sh", "tidemark drill",
            "kafka.sh", "tidemark kafka",
            "log.sh", "tidemark log",
            "metadata-log.sh", "tidemark metadata",
            "quickstart.sh", "tidemark quickstart",
            "tidemark.sh", "tidemark"));

    /** Finds the name of a script that has a command. */
    static final Pattern SCRIPT = Pattern.compile(COMMANDS.keySet().stream()
            .map(Pattern::quote)
            .collect(Collectors.joining("|", "(?<![\\w-])(?:scripts/)?(", ")")));

    /** This script has several commands. */
    private static final String OF_ONE_NODE = "tidemark.sh";

    /** These scripts only start a command that has its help in Java. */
    private static final Map<String, Class<?>> IN_JAVA =
            Map.of("log.sh", LogTool.class, "metadata-log.sh", MetadataTool.class);

    private ScriptHelp() {}

    private static String section(Command tool) {
        Table table = new Table("command", "what it does");
        for (Class<?> below : tool.subcommands()) {
            Command command = below.getAnnotation(Command.class);
            table.row(code(command.name()), command.header()[0]);
        }
        return "## " + tool.name() + "\n\n" + tool.description()[0] + "\n\n    " + tool.customSynopsis()[0] + "\n\n"
                + table;
    }

    /** Returns the table of the scripts and their commands. */
    static String paths() {
        Table table = new Table("script", "command");
        COMMANDS.forEach((script, command) -> table.row(
                code(script), script.equals(OF_ONE_NODE) ? "those for [one node](#one-node)" : code(command)));
        return table.toString();
    }

    /** The comment has paragraphs: a summary, the usage, and then the commands if the script lists any. */
    static String section(String script) {
        if (IN_JAVA.containsKey(script)) {
            return section(IN_JAVA.get(script).getAnnotation(Command.class));
        }
        String[] paragraphs = Tree.read(Tree.SOURCES.root().resolve("scripts").resolve(script))
                .lines()
                .skip(1)
                .takeWhile(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("# ?", ""))
                .map(line -> SCRIPT.matcher(line).replaceAll(name -> COMMANDS.get(name.group(1))))
                .collect(Collectors.joining("\n"))
                .split("\n\n", -1);
        String usage = paragraphs[1].replaceAll("(?m)^(usage: | {7})", "    ");
        String heading = script.equals(OF_ONE_NODE) ? "One node" : COMMANDS.getOrDefault(script, script);
        String section = "## " + heading + "\n\n" + paragraphs[0] + "\n\n" + usage + "\n";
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
