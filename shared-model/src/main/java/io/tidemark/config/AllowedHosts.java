package io.tidemark.config;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host names under which an HTTP port of a node is served. With DNS rebinding, the name of another site leads to the
 * port, and a browser lets that site read the pages. Only the header Host shows this.
 *
 * @param names in lower case; IP addresses are always allowed
 */
public record AllowedHosts(Set<String> names) {
    /** Returns these names and {@code localhost}. */
    public static AllowedHosts of(Stream<String> names) {
        return new AllowedHosts(Stream.concat(Stream.of("localhost"), names)
                .filter(name -> !name.isEmpty())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet()));
    }

    /** Reads a key that lists further names. */
    static List<String> read(ConfigReader reader, String key) {
        return reader.value(key, List.of(), text -> {
            List<String> names =
                    Splitter.on(',').trimResults().omitEmptyStrings().splitToList(text);
            if (!names.stream().allMatch(name -> name.matches("[\\w.-]+"))) {
                throw new IllegalArgumentException(
                        "expected host names without a port or a wildcard, separated by commas");
            }
            return names;
        });
    }

    /** True if the header Host may have this value. */
    public boolean include(String header) {
        try {
            String host = HostAndPort.fromString(header).getHost();
            return InetAddresses.isInetAddress(host) || names.contains(host.toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
