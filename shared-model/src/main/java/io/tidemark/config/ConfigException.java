package io.tidemark.config;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown if a configuration is invalid. Contains every problem found, not only the first. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    public ConfigException(String source, List<String> problems) {
        super(message(source, problems));
        this.problems = List.copyOf(problems);
    }

    /** Returns one sentence for each problem, in the order found; at least one. */
    public List<String> problems() {
        return problems;
    }

    private static String message(String source, List<String> problems) {
        String count = problems.size() == 1 ? "1 problem" : problems.size() + " problems";
        return source + ": " + count + "\n  - "
                + problems.stream().map(Variables::explain).collect(Collectors.joining("\n  - "));
    }
}
