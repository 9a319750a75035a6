package io.tidemark.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A controller and its address, written {@code id@host:port}.
 *
 * @param id node id, 0 or more; negative as long as only the address is known ({@link #unnamed})
 * @param port 1 to 65535
 */
public record QuorumVoter(int id, String host, int port) {
    private static final String EXPECTED = "expected id@host:port, separated by commas";

    /**
     * Parses {@code 1@host:port,2@host:port}. Throws IllegalArgumentException for any other text and for a repeated id.
     */
    public static List<QuorumVoter> parseList(String text) {
        List<QuorumVoter> voters = new ArrayList<>();
        Set<Integer> ids = new HashSet<>();
        for (String part : text.split(",", -1)) {
            QuorumVoter voter = parse(part.strip());
            if (!ids.add(voter.id)) {
                throw new IllegalArgumentException("node " + voter.id + " is given twice");
            }
            voters.add(voter);
        }
        return List.copyOf(voters);
    }

    /**
     * Reads addresses as {@code host:port,host:port}, of controllers whose node ids are not known yet; throws
     * IllegalArgumentException on anything else.
     */
    static List<QuorumVoter> unnamed(String text) {
        List<QuorumVoter> voters = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            HostPort address = HostPort.parse(part.strip());
            if (address.host().isEmpty() || address.port() == 0) {
                throw new IllegalArgumentException("expected host:port, separated by commas");
            }
            voters.add(new QuorumVoter(-1 - voters.size(), address.host(), address.port()));
        }
        return List.copyOf(voters);
    }

    /** True if the node id is known. */
    public boolean named() {
        return id >= 0;
    }

    private static QuorumVoter parse(String text) {
        int at = text.indexOf('@');
        if (at < 1) {
            throw new IllegalArgumentException(EXPECTED);
        }
        HostPort address = HostPort.parse(text.substring(at + 1));
        try {
            int id = Integer.parseInt(text.substring(0, at));
            if (id >= 0 && !address.host().isEmpty() && address.port() > 0) {
                return new QuorumVoter(id, address.host(), address.port());
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(EXPECTED, e);
        }
        throw new IllegalArgumentException(EXPECTED);
    }

    /**
     * Returns these controllers. Throws IllegalArgumentException if one has a host name that gRPC cannot connect to: it
     * takes only the hosts of a URI, and those have no '_'.
     */
    public static List<QuorumVoter> withValidHosts(List<QuorumVoter> controllers) {
        for (QuorumVoter controller : controllers) {
            try {
                new URI(null, null, controller.host(), controller.port(), null, null, null);
            } catch (URISyntaxException e) {
                throw new IllegalArgumentException(
                        "'" + controller.host()
                                + "' is not a valid host name for a controller: use a name of letters, digits, '-' and '.', or an IP address",
                        e);
            }
        }
        return controllers;
    }

    /** Returns {@code host:port}, with an IPv6 address in brackets. */
    public String address() {
        return new HostPort(host, port).toString();
    }

    @Override
    public String toString() {
        return named() ? id + "@" + address() : address();
    }
}
