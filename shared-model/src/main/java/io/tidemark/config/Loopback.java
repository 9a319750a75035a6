package io.tidemark.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Detects addresses that only this machine can reach. */
public final class Loopback {
    private Loopback() {}

    /** Resolves the host. Returns false for an unknown host, and for an empty one, which means every interface. */
    public static boolean is(String host) {
        try {
            return !host.isEmpty()
                    && Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
