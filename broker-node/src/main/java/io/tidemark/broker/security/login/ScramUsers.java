package io.tidemark.broker.security.login;

import com.google.common.hash.Hashing;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Looks up SCRAM credentials in the newest metadata, in the form that Kafka's callback handler uses. Thread-safe. */
final class ScramUsers extends CredentialCache {
    /** Kafka's clients write a salt as 130 random bits in base 36. */
    private static final int SALT_BITS = 130;

    private final Supplier<AccessState> access;

    /** A credential of the metadata, unlike those that an operator's own callback handler returns. */
    static final class Stored extends ScramCredential {
        final UsedPassword password;

        Stored(ScramUser user, ScramKeys keys) {
            super(keys.salt(), keys.storedKey(), keys.serverKey(), keys.iterations());
            this.password = new UsedPassword(user, keys);
        }
    }

    ScramUsers(Supplier<AccessState> access) {
        this.access = access;
    }

    @Override
    public <C> Cache<C> cache(String mechanism, Class<C> type) {
        byte code = ScramMechanism.forMechanismName(mechanism).type();
        return new Cache<>(type) {
            @Override
            public C get(String user) {
                ScramUser name = new ScramUser(user, code);
                ScramKeys keys = access.get().credentials().get(name);
                return keys == null ? null : type.cast(new Stored(name, keys));
            }
        };
    }

    /**
     * Returns a credential that no password fits, for a user who does not exist (U2.6). It looks like a real one, and
     * is the same at each attempt and on each broker.
     */
    ScramCredential standIn(ScramMechanism mechanism, String user) {
        AccessState now = access.get();
        byte[] hash = Hashing.sha256()
                .newHasher()
                .putBytes(now.secret())
                .putByte(mechanism.type())
                .putString(user, StandardCharsets.UTF_8)
                .hash()
                .asBytes();
        String salt = new BigInteger(1, hash)
                .shiftRight(hash.length * Byte.SIZE - SALT_BITS)
                .toString(Character.MAX_RADIX);
        int iterations = now.credentials().entrySet().stream()
                .filter(entry -> entry.getKey().mechanism() == mechanism.type())
                .map(Map.Entry::getValue)
                .map(ScramKeys::iterations)
                .findFirst()
                .orElse(mechanism.minIterations());
        byte[] noKey = new byte[mechanism == ScramMechanism.SCRAM_SHA_256 ? 32 : 64];
        return new ScramCredential(salt.getBytes(StandardCharsets.US_ASCII), noKey, noKey, iterations);
    }
}
