package io.tidemark.tool.cli.backup;

import io.tidemark.tool.cli.common.Failure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The option {@code --exclude}, with which a backup or a restore leaves topics out. */
final class Exclusion {
    @Option(
            names = "--exclude",
            paramLabel = "TOPIC",
            split = ",",
            description = "leaves these topics out; * stands for any characters")
    List<String> patterns = new ArrayList<>();

    void checkUsage() {
        if (!patterns.stream().allMatch(name -> name.matches("[\\w.*-]+"))) {
            throw Failure.ofUsage("--exclude needs names of topics, in which * stands for any characters");
        }
    }

    /** Returns a test that the names of the excluded topics pass. */
    Predicate<String> names() {
        return matcher(String.join("|", patterns));
    }

    /** Returns a warning for each pattern that matches none of these topics. */
    List<String> warnings(Collection<String> topics) {
        return patterns.stream()
                .filter(pattern -> topics.stream().noneMatch(matcher(pattern)))
                .map(pattern -> "--exclude " + pattern + " matches no topic")
                .toList();
    }

    private static Predicate<String> matcher(String pattern) {
        return Pattern.compile(pattern.replace(".", "\\.").replaceAll("\\*+", ".*"))
                .asMatchPredicate();
    }
}
