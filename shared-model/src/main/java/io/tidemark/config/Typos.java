package io.tidemark.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the key, name, option or command that a user has probably meant. */
public final class Typos {
    private Typos() {}

    /** Returns the candidate that differs least from the word, if it needs at most {@code limit} corrections. */
    static Optional<String> closest(String word, Collection<String> candidates, int limit) {
        return candidates.stream()
                .filter(candidate -> distance(word, candidate) <= limit)
                .min(Comparator.comparingInt(candidate -> distance(word, candidate)));
    }

    /** Returns the end of a message that suggests a similar candidate; "" if none is similar. Letter case does not count. */
    public static String hint(String word, Collection<String> candidates) {
        String wanted = word.toLowerCase(Locale.ROOT);
        return closest(
                        wanted,
                        candidates.stream()
                                .map(one -> one.toLowerCase(Locale.ROOT))
                                .toList(),
                        Math.max(1, word.length() / 3))
                .flatMap(found ->
                        candidates.stream().filter(found::equalsIgnoreCase).findFirst())
                .map(meant -> "; did you mean " + meant + "?")
                .orElse("");
    }

    /** Returns the edit distance: the least number of inserted, removed, replaced or swapped characters. */
    public static int distance(String left, String right) {
        int[][] rows = new int[left.length() + 1][right.length() + 1];
        for (int i = 0; i <= left.length(); i++) {
            for (int j = 0; j <= right.length(); j++) {
                if (i == 0 || j == 0) {
                    rows[i][j] = i + j;
                    continue;
                }
                boolean same = left.charAt(i - 1) == right.charAt(j - 1);
                int least = Math.min(rows[i - 1][j - 1] + (same ? 0 : 1), 1 + Math.min(rows[i - 1][j], rows[i][j - 1]));
                boolean swapped = i > 1
                        && j > 1
                        && left.charAt(i - 1) == right.charAt(j - 2)
                        && left.charAt(i - 2) == right.charAt(j - 1);
                rows[i][j] = swapped ? Math.min(least, rows[i - 2][j - 2] + 1) : least;
            }
        }
        return rows[left.length()][right.length()];
    }
}
