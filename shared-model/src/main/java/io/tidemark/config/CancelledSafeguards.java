package io.tidemark.config;

import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** The name of a listener, and the address that follows it in a list. */
    private static final Pattern LISTENER = Pattern.compile("([^,:\\s]+)\\s*:[^,]*");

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
        }.load(new StringReader(OVERRIDES.split(SavedText.ascii(file), 2)[0]));
        Map<String, String> protocols = protocols(Iterables.getLast(lines.get(Safeguards.PROTOCOLS), ""));
        // TLS on the controllers' port is a login by certificate. "tidemark certificates" appends it in place of SASL.
        for (String name :
                DiskConfig.ENTRIES.split(Iterables.getLast(lines.get("controller.listener.names"), "controller"))) {
            protocols.remove(name, "ssl");
        }
        return lines.keySet().stream()
                .filter(key -> isCancelled(key, lines.get(key), protocols))
                .map(key -> key + ": a later line of the file turns off the protection that an earlier one asks for;"
                        + " keep only the line that you mean")
                .toList();
    }

    private static boolean isCancelled(String key, List<String> values, Map<String, String> protocols) {
        String last = values.getLast();
        return !ADDRESSES.contains(key)
                && values.stream().anyMatch(earlier -> asksForMore(key, earlier, last, protocols));
    }

    /** @param protocols of the listeners, as the last map of the file has them */
    private static boolean asksForMore(String key, String earlier, String last, Map<String, String> protocols) {
        if (key.endsWith("listeners")) {
            return isWeaker(protocolsOf(last, protocols), protocolsOf(earlier, protocols));
        } else if (key.equals(Safeguards.PROTOCOLS)
                && protocols(earlier).entrySet().stream()
                        .anyMatch(was ->
                                isWeaker(protocols.getOrDefault(was.getKey(), was.getValue()), was.getValue()))) {
            return true;
        } else if (key.endsWith(Safeguards.CLIENT_AUTH) && earlier.equals("required")) {
            return !last.equals(earlier);
        }
        return Safeguards.asks(key, earlier) && !Safeguards.asks(key, last);
    }

    /** Both texts name one protocol or several. */
    private static boolean isWeaker(String later, String earlier) {
        return Stream.of("ssl", "sasl_").anyMatch(part -> earlier.contains(part) && !later.contains(part));
    }

    /** A listener that the map lacks is named after its protocol. */
    private static String protocolsOf(String listeners, Map<String, String> protocols) {
        return LISTENER.matcher(listeners)
                .results()
                .map(entry -> protocols.getOrDefault(entry.group(1), entry.group(1)))
                .collect(Collectors.joining(","));
    }

    /** Skips malformed entries, because the others of their line still ask for protection. */
    private static Map<String, String> protocols(String map) {
        return DiskConfig.ENTRIES
                .splitToStream(map)
                .flatMap(entry -> Listeners.protocolEntry(entry).stream())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, Map.Entry::getValue, (first, second) -> second, HashMap::new));
    }
}
