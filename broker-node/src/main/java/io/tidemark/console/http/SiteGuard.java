package io.tidemark.console.http;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Protects the console against cross-site request forgery and DNS rebinding. {@link Site} has it check the Host and
 * Origin of every request, and a custom header of every API call.
 *
 * @param allowedHosts the console's host names in lower case; IP addresses are always allowed
 */
record SiteGuard(Set<String> allowedHosts) {
    /** A browser lets another site set this header only with CORS, which the console never grants. */
    static final String HEADER = "X-Tidemark-Console";

    /** Throws a Refusal unless the request may be served. */
    void check(HttpHeaders headers, boolean api) {
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        // With DNS rebinding, another site's name leads here, and the browser takes the console for that site.
        if (hosts.size() != 1 || !isOurs(hosts.get(0))) {
            throw new Refusal(
                    403,
                    "the console is not served under this host name; use an IP address, or add the name to console.allowed.hosts");
        }
        for (String origin : headers.getAll(HttpHeaderNames.ORIGIN)) {
            // A proxy in front may have ended TLS, so both schemes count.
            if (!origin.equalsIgnoreCase("http://" + hosts.get(0))
                    && !origin.equalsIgnoreCase("https://" + hosts.get(0))) {
                throw new Refusal(
                        403, "the console refuses requests of other sites; a proxy must pass the header Host on");
            }
        }
        if (api && !headers.contains(HEADER)) {
            throw new Refusal(403, "each call of the API needs the header " + HEADER + ": 1");
        }
    }

    private boolean isOurs(String authority) {
        try {
            String host = HostAndPort.fromString(authority).getHost();
            return InetAddresses.isInetAddress(host) || allowedHosts.contains(host.toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
