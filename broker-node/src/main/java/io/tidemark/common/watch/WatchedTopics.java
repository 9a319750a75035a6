package io.tidemark.common.watch;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.tidemark.common.pattern.ClientPatterns;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;

/** Selects the topics of a watch. The expression is one of RE2, which takes linear time for every name. */
public final class WatchedTopics implements Predicate<String> {
    private static final int LONGEST_EXPRESSION = 1_000;
    private static final int LONGEST_NAME = 249;

    private final Pattern pattern;
    private final Pattern except;

    /**
     * Throws IllegalArgumentException if {@code expression} is none.
     *
     * @param expression must match the whole name
     * @param except another one, for the names that are left out; empty for none
     */
    public WatchedTopics(String expression, String except) {
        if (expression.isEmpty() || Math.max(expression.length(), except.length()) > LONGEST_EXPRESSION) {
            throw new IllegalArgumentException(
                    "the expression for the topics needs 1 to " + LONGEST_EXPRESSION + " characters");
        } else if (!ClientPatterns.isSafe(expression) || !ClientPatterns.isSafe(except)) {
            throw new IllegalArgumentException(
                    "the expression for the topics repeats too much, or ignores the case of letters beyond ASCII");
        }
        try {
            this.pattern = Pattern.compile(expression);
            this.except = Pattern.compile(except);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "'" + expression + "' is no regular expression, such as 'pay.*' or 'orders|bills': "
                            + e.getDescription(),
                    e);
        }
    }

    public String expression() {
        return pattern.pattern();
    }

    public String except() {
        return except.pattern();
    }

    @Override
    public boolean test(String topic) {
        return topic.length() <= LONGEST_NAME
                && !Topic.isInternal(topic)
                && !except.matches(topic)
                && pattern.matches(topic);
    }
}
