package io.tidemark.tool.secure;

import com.google.common.base.Splitter;
import io.tidemark.config.HostPort;
import io.tidemark.tls.NodeName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A node of the inventory.
 *
 * @param ports addresses by the names of the listeners, which scripts/secure.sh chooses
 */
record ClusterNode(NodeName name, String host, Map<String, HostPort> ports) {
    /** The listener for users with passwords. */
    static final String CLIENTS = "CLIENTS";
    /** The listener for users with certificates. */
    static final String CERTIFICATES = "CERTIFICATES";
    /** The inter-broker listener. */
    static final String NODES = "NODES";

    static final String CONTROLLER = "CONTROLLER";
    static final String HEALTH = "HEALTH";

    private static final Pattern FORM = Pattern.compile("([^@]+)@([^,]+),(.+)");

    /** Parses {@code broker-1@HOST,LISTENER://HOST:PORT,...}. */
    static ClusterNode parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("expected NAME@HOST,LISTENER://HOST:PORT,... and not " + text);
        }
        Map<String, HostPort> ports = new LinkedHashMap<>();
        Splitter.on(',')
                .trimResults()
                .withKeyValueSeparator("://")
                .split(form.group(3))
                .forEach((listener, at) -> {
                    HostPort address = HostPort.parse(at);
                    ports.put(
                            listener.toUpperCase(Locale.ROOT),
                            address.host().isEmpty() ? new HostPort(form.group(2), address.port()) : address);
                });
        return new ClusterNode(NodeName.parse(form.group(1)).orElseThrow(), form.group(2), ports);
    }

    /** Returns the names and addresses that belong into the node's certificate. */
    List<String> hosts() {
        Set<String> hosts = new TreeSet<>(Set.of(host));
        ports.values().forEach(address -> hosts.add(address.host()));
        if (hosts.contains("127.0.0.1") || hosts.contains("localhost")) {
            hosts.addAll(List.of("127.0.0.1", "localhost"));
        }
        return List.copyOf(hosts);
    }

    /** Returns the addresses of one listener on all nodes, as for {@code bootstrap.servers}. */
    static String bootstrap(List<ClusterNode> nodes, String listener) {
        String addresses = nodes.stream()
                .map(node -> node.ports.get(listener))
                .filter(Objects::nonNull)
                .map(HostPort::toString)
                .collect(Collectors.joining(","));
        if (addresses.isEmpty()) {
            throw new SecureException("no broker of the inventory has the listener " + listener);
        }
        return addresses;
    }
}
