package io.tidemark.common.pattern;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Bounds the regular expressions of clients before RE2/J compiles them (X23). The compiler writes counted repetitions
 * out, and nested ones multiply, so a short expression could fill the heap.
 */
public final class ClientPatterns {
    /** The most characters of an expression with its repetitions written out. */
    private static final int LIMIT = 10_000;

    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d{1,9},)?(\\d{1,9}),?\\}");

    /** After these characters a repetition may apply to more than one character or class. E ends a quotation. */
    private static final String ENDS_OF_GROUPS = ")E}*+?";

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*+i");
    private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7f]|\\\\x\\{");

    private ClientPatterns() {}

    /** True if the expression may be compiled. RE2/J 1.8 never returns from folding the case of U+1C80. */
    public static boolean isSafe(String expression) {
        return fits(expression)
                && !(IGNORES_CASE.matcher(expression).find()
                        && BEYOND_ASCII.matcher(expression).find());
    }

    /**
     * True if the expression is within {@link #LIMIT}. A repeated group counts as if it began at the start of the
     * expression. That is never too little, and needs no second parser that an escaped bracket could mislead.
     */
    private static boolean fits(String expression) {
        long size = 0;
        int counted = 0;
        Matcher repetition = REPETITION.matcher(expression);
        while (size <= LIMIT && repetition.find()) {
            int start = repetition.start();
            long times = Math.max(1, Long.parseLong(repetition.group(1)));
            size += start - counted;
            boolean ofGroup = start > 0 && ENDS_OF_GROUPS.indexOf(expression.charAt(start - 1)) >= 0;
            size = ofGroup ? size * times : size + times;
            counted = repetition.end();
        }
        return size + expression.length() - counted <= LIMIT;
    }
}
