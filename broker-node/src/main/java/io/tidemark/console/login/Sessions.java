package io.tidemark.console.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The console's login sessions: maps random bearer tokens to principals, in this broker's memory only. A session ends
 * at logout, when it is idle or too old, or when its credential becomes invalid. Thread-safe.
 */
final class Sessions {
    static final Duration IDLE = Duration.ofMinutes(30);
    static final Duration LONGEST = Duration.ofHours(12);
    static final int MOST_OF_A_USER = 50;
    private static final int MOST = 10_000;
    private static final int TOKEN_BYTES = 32;

    private record Session(KafkaPrincipal principal, long beganNanos, BooleanSupplier valid) {}

    private final SecureRandom random = new SecureRandom();
    private final Ticker clock;

    /** By the hash of the token, so that the time of a look-up reveals nothing about it. */
    private final Cache<HashCode, Session> open;

    Sessions(Ticker clock) {
        this.clock = clock;
        this.open = CacheBuilder.newBuilder()
                .ticker(clock)
                .expireAfterAccess(IDLE)
                .expireAfterWrite(LONGEST)
                .maximumSize(MOST)
                .build();
    }

    /** Returns the token. {@code valid} becomes false when the credential changes or expires. */
    String begin(KafkaPrincipal principal, BooleanSupplier valid) {
        // One user must not displace the sessions of others.
        open.asMap().entrySet().stream()
                .filter(entry -> entry.getValue().principal().equals(principal))
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().beganNanos()))
                .skip(MOST_OF_A_USER - 1)
                .forEach(oldest -> open.invalidate(oldest.getKey()));
        byte[] secret = new byte[TOKEN_BYTES];
        random.nextBytes(secret);
        String token = HexFormat.of().formatHex(secret);
        open.put(key(token), new Session(principal, clock.read(), valid));
        return token;
    }

    Optional<KafkaPrincipal> find(String token) {
        return Optional.ofNullable(open.getIfPresent(key(token)))
                .filter(session -> session.valid().getAsBoolean())
                .map(Session::principal);
    }

    /** Says why {@link #find} has found no session. */
    String whyEnded(String token) {
        return open.getIfPresent(key(token)) != null
                ? "the session has ended, because its password was replaced, or its token or login has expired; log in"
                : "there is no such session: it ends after " + IDLE.toMinutes() + " minutes in the background, after "
                        + LONGEST.toHours() + " hours, and with a restart of this broker; log in";
    }

    void end(String token) {
        open.invalidate(key(token));
    }

    private static HashCode key(String token) {
        return Hashing.sha256().hashString(Strings.nullToEmpty(token), UTF_8);
    }
}
