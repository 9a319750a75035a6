package io.tidemark.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.FormatMain;
import io.tidemark.quorum.inspect.MetadataTool;
import io.tidemark.tool.cli.common.Terminal;
import io.tidemark.tool.log.LogTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Checks scripts/completion.txt against the commands and the help of the scripts, or rewrites it. */
@Tag("cluster")
class CompletionTest {
    private static final Path SCRIPTS = Path.of("../scripts");
    private static final Pattern OPTION =
            Pattern.compile("(?<![\\w-])(--?[a-z][a-z-]*)(?: ('?[A-Z_]+\\b|kafka|\\w+\\|))?");

    private final Map<String, Set<String>> rows = new TreeMap<>();

    private Set<String> row(String path) {
        int last = path.lastIndexOf(' ');
        if (last > 0) {
            row(path.substring(0, last)).add(path.substring(last + 1));
        }
        return rows.computeIfAbsent(path, absent -> new TreeSet<>(Set.of("--help")));
    }

    private void add(String path, CommandSpec command) {
        Set<String> row = row(path);
        command.options().stream()
                .filter(option -> !option.hidden())
                .forEach(option -> Stream.of(option.names())
                        .forEach(name -> row.add(option.arity().max() == 0 ? name : name + "=" + kind(option))));
        command.positionalParameters().stream()
                .limit(1)
                .filter(first -> !path.endsWith("create"))
                .forEach(first -> row.add(kind(first) + (first.isMultiValue() ? "..." : "")));
        command.positionalParameters().stream()
                .limit(1)
                .map(ArgSpec::completionCandidates)
                .filter(Objects::nonNull)
                .forEach(words -> words.forEach(row::add));
        command.subcommands().forEach((name, below) -> add(path + " " + name, below.getCommandSpec()));
    }

    private void addCommands(String path, Class<?> tool) {
        Stream.of(tool.getAnnotation(Command.class).subcommands())
                .map(CommandSpec::forAnnotatedObject)
                .forEach(command -> add(path + " " + command.name(), command));
    }

    private static String kind(ArgSpec argument) {
        return argument.paramLabel().matches("TOPIC|GROUP|POSITION") ? argument.paramLabel() : "VALUE";
    }

    private void add(String path, String help) {
        Set<String> row = row("tidemark " + path);
        OPTION.matcher(help)
                .results()
                .forEach(option -> row.add(option.group(1) + (option.group(2) == null ? "" : "=VALUE")));
    }

    private static String help(String script, String lines) throws IOException {
        return Files.readAllLines(SCRIPTS.resolve(script)).stream()
                .takeWhile(line -> line.startsWith("#"))
                .filter(line -> line.matches(lines))
                .collect(Collectors.joining("\n"));
    }

    private static Stream<MatchResult> commands(String script) throws IOException {
        return Pattern.compile("(?m)^# {3}([a-z-]+(?: [a-z]+\\b)?)((?: \\S+)*)")
                .matcher(help(script, "# {3}[a-z].*"))
                .results();
    }

    @Test
    void tableAgreesWithTheCommands() throws Exception {
        commands("tidemark").forEach(command -> add(command.group(1), ""));
        add(
                "tidemark",
                CliMain.parser(new Terminal(System.in, System.out, System.err, Map.of(), false, false), "")
                        .getCommandSpec());
        commands("cluster.sh").forEach(command -> add("cluster " + command.group(1), command.group(2)));
        for (String command : List.of("status", "health", "why", "safe-to-stop", "console", "check", "bundle")) {
            add("cluster " + command, "--node-file FILE");
        }
        add("cluster safe-to-stop", "--wait TIME --settle TIME");
        add("console", "--inventory FILE --data DIR");
        row("tidemark console").addAll(row("tidemark cluster console"));
        String usage = "# (usage:)? +scripts/.*";
        for (String command : List.of("cluster", "quickstart", "kafka")) {
            add(command, help(command + ".sh", usage));
        }
        addCommands("tidemark log", LogTool.class);
        for (String command : List.of("log", "log inspect", "log verify", "log compare")) {
            add(command, "--inventory FILE --data DIR --node N --dir DIR");
        }
        addCommands("tidemark metadata", MetadataTool.class);
        add(
                "metadata",
                "--inventory FILE --data DIR --node N --dir DIR --bundle FILE --controllers LIST --cluster-id ID");
        add("cache", help("class-archives.sh", usage));
        add("standalone", help("tidemark.sh", ".*tidemark.sh standalone.*"));
        add("start", help("tidemark.sh", ".*tidemark.sh start.*"));
        ByteArrayOutputStream format = new ByteArrayOutputStream();
        FormatMain.run(List.of("--help"), new PrintStream(format, true, UTF_8), System.err);
        add("format", format.toString(UTF_8));
        add("drill list", "");
        add("drill run", help("drill.sh", "# {3}--.*"));
        add("drill all", help("drill.sh", "# {3}--.*"));
        add("version", "--json");
        row("tidemark").add("--version");
        row("tidemark drill run").add("DRILL");
        row("tidemark cluster why").add("TOPIC");
        row("tidemark completion").addAll(List.of("bash", "zsh", "fish"));
        Pattern.compile("(?m)^ {2}(\\w[\\w-]*)\\) main=")
                .matcher(Files.readString(SCRIPTS.resolve("kafka.sh")))
                .results()
                .forEach(tool -> row("tidemark kafka").add(tool.group(1)));

        StringBuilder table = new StringBuilder(
                "# The commands, options and arguments that can follow each command. CompletionTest writes this file.\n");
        rows.forEach((path, words) -> table.append(path + ": " + String.join(" ", words) + "\n"));
        if (Boolean.getBoolean("tidemark.docs.rewrite")) {
            Files.writeString(SCRIPTS.resolve("completion.txt"), table);
        }
        assertThat(SCRIPTS.resolve("completion.txt"))
                .as("run: mvn -Dtest=CompletionTest -Dtidemark.docs.rewrite=true test")
                .hasContent(table.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "to, topic",
        "--v, --version",
        "balance p, pause",
        "console --no, --no-tunnel --node-file",
        "disk fo, forget format",
        "topic de, delete deleted describe",
        "consume -b h:1 t --u, --uncommitted --until",
        "consume t --from s, start",
        "cluster --inventory up quorum re, remove replace",
        "drill run leader-k, leader-killed"
    })
    void bashCompletesWithoutJava(String typed, String expected) throws Exception {
        ProcessBuilder bash = new ProcessBuilder(
                "bash",
                "-c",
                "source <(../scripts/tidemark completion bash); COMP_LINE=$0 COMP_POINT=${#0}; _tidemark; echo \"${COMPREPLY[*]}\"",
                "../scripts/tidemark " + typed);
        bash.environment().put("TIDEMARK_CLASSPATH", "none");
        assertThat(bash.redirectErrorStream(true).start().inputReader().lines()).containsExactly(expected);
    }
}
