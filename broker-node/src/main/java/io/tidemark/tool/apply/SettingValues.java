package io.tidemark.tool.apply;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.node.Amounts;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares settings by their meaning, because files and clusters spell a value in several ways. */
final class SettingValues {
    /** The exponent is short, so that the number can be written out. */
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d{1,2})?");

    private SettingValues() {}

    /**
     * Returns a file's value as a request needs it. Tools for Kubernetes write 604800000 as 6.048e+08, and people write 7d.
     * Throws IllegalArgumentException for an unknown unit.
     */
    static String of(String key, String written) {
        String value = written.strip();
        if (NUMBER.matcher(value).matches()) {
            return value.matches(".*([eE].*|\\.0+)") ? plain(new BigDecimal(value)) : value;
        }
        return value.matches("(?i)true|false") ? value.toLowerCase(Locale.ROOT) : Amounts.ofSetting(key, value);
    }

    /** Returns null for null. */
    static String plain(Double number) {
        return number == null ? null : plain(BigDecimal.valueOf(number));
    }

    private static String plain(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }

    static boolean same(String key, String one, String other) {
        return one != null && other != null && meaning(key, one).equals(meaning(key, other));
    }

    private static Object meaning(String key, String text) {
        String value = text.strip();
        if (NUMBER.matcher(value).matches()) {
            return new BigDecimal(value).stripTrailingZeros();
        } else if (value.matches("(?i)true|false")) {
            return Boolean.valueOf(value);
        }
        Set<String> items = ImmutableSet.copyOf(
                Splitter.on(',').trimResults().omitEmptyStrings().split(value));
        return key.endsWith("cleanup.policy") ? items : List.copyOf(items);
    }

    /** Returns the steps after which exactly the wanted settings are there. */
    static List<Step> steps(Subject subject, Map<String, String> present, Map<String, String> wanted) {
        return new TreeSet<>(Sets.union(present.keySet(), wanted.keySet()))
                .stream()
                        .filter(key -> !same(key, present.get(key), wanted.get(key)))
                        .<Step>map(key -> new Step.Configure(subject, key, present.get(key), wanted.get(key)))
                        .toList();
    }
}
