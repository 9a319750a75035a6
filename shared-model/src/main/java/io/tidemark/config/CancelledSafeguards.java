package io.tidemark.config;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Finds the lines of a file that ask for a login, TLS or ACLs, and that a later line with the same key turns off
 * (U4.13). That happens to a key that somebody adds at the top of a long file. A later line may still change an
 * address, because that is the usual way to open a node to other machines.
 */
public final class CancelledSafeguards {
    /** The scripts write these comments above lines that are meant to override others. */
    private static final Pattern OVERRIDES =
            Pattern.compile("(?m)^# (The lines below come from --override|cluster\\.sh writes this file)");

    private static final List<String> ADDRESSES =
            List.of(ConsoleConfig.HOST, ConsoleConfig.PORT, "health.host", "health.port");

    private CancelledSafeguards() {}

    /** Returns a refusal for each such key. */
    public static List<String> in(Path file) throws IOException {
        ListMultimap<String, String> lines =
                MultimapBuilder.treeKeys().arrayListValues().build();
        new Properties() {
            private static final long serialVersionUID = 1L;

            @Override
            public synchronized Object put(Object key, Object value) {
                lines.put((String) key, Safeguards.bare((String) value));
                return null;
            }
        }.load(new StringReader(OVERRIDES.split(SavedText.read(file), 2)[0]));
        return lines.keySet().stream()
                .filter(key -> isCancelled(key, lines.get(key)))
                .map(key -> key + ": a later line of the file turns off the protection that an earlier one asks for;"
                        + " keep only the line that you mean")
                .toList();
    }

    private static boolean isCancelled(String key, List<String> values) {
        String last = values.get(values.size() - 1);
        return !ADDRESSES.contains(key) && values.stream().anyMatch(earlier -> asksForMore(key, earlier, last));
    }

    private static boolean asksForMore(String key, String earlier, String last) {
        if (key.endsWith("listeners")) {
            return earlier.contains("ssl://") && !last.contains("ssl://")
                    || earlier.contains("sasl_") && !last.contains("sasl_");
        } else if (key.endsWith(Safeguards.CLIENT_AUTH) && earlier.equals("required")) {
            return !last.equals(earlier);
        }
        return Safeguards.asks(key, earlier) && !Safeguards.asks(key, last);
    }
}
