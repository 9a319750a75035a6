package io.tidemark.docs;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the commands and options in a line of the manual that {@code tidemark} does not have. It takes the real ones from
 * scripts/completion.txt, which CompletionTest generates from the code. That table lacks the options of Kafka's tools, so
 * only the names of these tools are checked.
 */
final class Commands {
    private static final String PROGRAM = "tidemark";
    /** Finds the program where a shell would run it, with its arguments up to a pipe, a comment or a description. */
    private static final Pattern CALL =
            Pattern.compile("(?:^|[(|&;]|\\bdo | -- )\\s*(?:[A-Z_]+=\\S+ )*(?:scripts/|bin/)?" + PROGRAM
                    + " (?=(.*?)(?: [|&#<>]|[;)]| {2}|$))");

    private static final String NAME = "[a-z][a-z0-9-]*";
    private static final String OPTION = "--?[a-zA-Z].*";

    /** The words that may follow each command, such as "tidemark topic". An option with a value ends in "=". */
    private final Map<String, Set<String>> following = new HashMap<>();

    Commands() {
        Tree.read(Tree.SOURCES.root().resolve("scripts/completion.txt"))
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(this::add);
    }

    /** Returns the first unknown word of each call in this line. */
    List<String> unknownIn(String line) {
        List<String> unknown = new ArrayList<>();
        CALL.matcher(line)
                .results()
                .forEach(call -> unknown(PROGRAM, call.group(1)).ifPresent(unknown::add));
        unknownInShortForm(line).ifPresent(unknown::add);
        return unknown;
    }

    /** True if any command has this option. */
    boolean hasOption(String option) {
        return following.values().stream().anyMatch(words -> words.contains(option) || words.contains(option + "="));
    }

    /** Pages leave out the first words of a command, as in "roll --timeout". Such a line must fit one of its readings. */
    private Optional<String> unknownInShortForm(String line) {
        String first = line.split(" ", 2)[0];
        List<Optional<String>> readings = following.keySet().stream()
                .sorted()
                .filter(command -> !command.equals("tidemark completion")) // Its arguments, such as bash, are programs.
                .filter(command -> first.matches(NAME) && following.get(command).contains(first))
                .map(command -> unknown(command, line))
                .toList();
        return readings.isEmpty() || readings.contains(Optional.<String>empty()) ? Optional.empty() : readings.get(0);
    }

    private Optional<String> unknown(String start, String arguments) {
        String command = start;
        Set<String> known = new HashSet<>(following.get(command));
        Deque<String> words = wordsOf(arguments);
        while (!words.isEmpty() && !command.startsWith("tidemark kafka ")) {
            String word = words.remove();
            Set<String> next = following.getOrDefault(command, Set.of());
            if (word.matches(OPTION)) {
                if (known.contains(word + "=")) {
                    words.poll();
                } else if (!known.contains(withoutValue(word))) {
                    return Optional.of(word);
                }
            } else if (word.matches(NAME) && next.stream().anyMatch(each -> each.matches(NAME))) {
                if (!next.contains(word)) {
                    return Optional.of(word);
                }
                command += " " + word;
                known.addAll(following.getOrDefault(command, Set.of()));
            }
        }
        return Optional.empty();
    }

    /** A quoted text counts as one value, and the brackets of a synopsis are dropped. */
    private static Deque<String> wordsOf(String arguments) {
        String plain = arguments.replaceAll("'[^']*'?|\"[^\"]*\"?", "VALUE").replaceAll("[\\[\\]]|\\.{3}", "");
        return new ArrayDeque<>(List.of(plain.split(" +", -1)));
    }

    private void add(String row) {
        String[] parts = row.split(": ", 2);
        Set<String> words = following.computeIfAbsent(parts[0], command -> new HashSet<>());
        Stream.of(parts[1].split(" ", -1)).map(Commands::withoutValue).forEach(words::add);
    }

    private static String withoutValue(String option) {
        return option.replaceFirst("=.*", "=");
    }
}
