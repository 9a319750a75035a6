package io.tidemark.console.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.tidemark.config.AllowedHosts;
import java.util.List;

/**
 * Protects the console against cross-site request forgery and DNS rebinding. {@link Site} has it check the Host and
 * Origin of every request, and a custom header of every API call.
 */
record SiteGuard(AllowedHosts allowedHosts) {
    /** A browser lets another site set this header only with CORS, which the console never grants. */
    static final String HEADER = "X-Tidemark-Console";

    /** Throws a Refusal unless the request may be served. */
    void check(HttpHeaders headers, boolean api) {
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() != 1 || !allowedHosts.include(hosts.get(0))) {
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
}
