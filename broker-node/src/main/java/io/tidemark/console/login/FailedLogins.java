package io.tidemark.console.login;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.tidemark.console.http.Refusal;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/**
 * Slows down the guessing of passwords at the console. After five failed logins an address must wait, twice as long
 * after each further failure, up to 64 s. {@link Entrance} checks it before each login. Thread-safe.
 */
final class FailedLogins {
    static final int FREE = 5;
    private static final int MOST_DOUBLINGS = 6;
    private static final int IPV6_NETWORK_BYTES = 8;

    private record Failures(int count, long lastNanos) {}

    private final Ticker clock;
    private final Cache<String, Failures> byAddress;

    FailedLogins(Ticker clock) {
        this.clock = clock;
        this.byAddress = CacheBuilder.newBuilder()
                .ticker(clock)
                .expireAfterWrite(Duration.ofMinutes(15))
                .maximumSize(10_000)
                .build();
    }

    /** Throws a Refusal if the address must wait. */
    void admit(InetAddress address) {
        Failures known = byAddress.getIfPresent(key(address));
        if (known != null && known.count() >= FREE) {
            long leftS = (1L << Math.min(known.count() - FREE, MOST_DOUBLINGS))
                    - TimeUnit.NANOSECONDS.toSeconds(clock.read() - known.lastNanos());
            if (leftS > 0) {
                throw new Refusal(429, "too many logins from this address have failed; try again in " + leftS + " s");
            }
        }
    }

    /** A success forgives nothing: the owner of one account could otherwise go on guessing at others. */
    void failed(InetAddress address) {
        byAddress
                .asMap()
                .compute(
                        key(address),
                        (key, known) -> new Failures(known == null ? 1 : known.count() + 1, clock.read()));
    }

    /** One machine may have a whole IPv6 network. */
    private static String key(InetAddress address) {
        byte[] bytes = address.getAddress();
        return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES));
    }
}
