package io.tidemark.node;

import com.google.common.hash.Hashing;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.Secret;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Derives the keys of SCRAM credentials with Kafka's {@link ScramFormatter} (U2.5), and draws random secrets. */
public final class ScramSecrets {
    private static final int PASSWORD_BYTES = 24;
    private static final SecureRandom RANDOM = new SecureRandom();

    private ScramSecrets() {}

    /** Returns random bytes, for a salt or for the cluster's secret. */
    public static Secret random() {
        byte[] bytes = new byte[Secret.RANDOM_BYTES];
        RANDOM.nextBytes(bytes);
        return new Secret(bytes);
    }

    /** Returns a new password or token, which needs no quoting in any file. */
    public static String newPassword() {
        byte[] bytes = new byte[PASSWORD_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns empty keys, which the controllers refuse, for an unknown mechanism or an empty salted password. */
    public static ScramKeys ofSaltedPassword(ScramUser user, byte[] saltedPassword, byte[] salt, int iterations) {
        if (!user.hasKnownMechanism() || saltedPassword.length == 0) {
            return new ScramKeys(salt, new byte[0], new byte[0], iterations);
        }
        try {
            ScramFormatter formatter = formatter(user);
            byte[] storedKey = formatter.storedKey(formatter.clientKey(saltedPassword));
            return new ScramKeys(salt, storedKey, formatter.serverKey(saltedPassword), iterations);
        } catch (GeneralSecurityException e) {
            throw unavailable(user, e);
        }
    }

    /** Takes milliseconds, by design. Requires a known mechanism and a password that is not empty. */
    public static ScramKeys ofPassword(ScramUser user, String password, byte[] salt, int iterations) {
        return ofSaltedPassword(user, salted(user, password, salt, iterations), salt, iterations);
    }

    /** Returns the salted password, which is as secret as the password. Requires the same as {@link #ofPassword}. */
    public static byte[] salted(ScramUser user, String password, byte[] salt, int iterations) {
        try {
            return formatter(user).saltedPassword(password, salt, iterations);
        } catch (GeneralSecurityException e) {
            throw unavailable(user, e);
        }
    }

    /** Returns a text that is equal only for the same password with the same salt. Nobody can log in with it. */
    public static String fingerprint(ScramKeys keys) {
        return Hashing.sha256().hashBytes(keys.storedKey()).toString();
    }

    /** Returns a credential for SCRAM-SHA-512, with a new salt. */
    public static UserScramCredentialSet credential(String name, String password) {
        ScramUser user = new ScramUser(name, ScramUser.SHA_512);
        return new UserScramCredentialSet(user, ofPassword(user, password, random().bytes(), ScramKeys.MIN_ITERATIONS));
    }

    private static ScramFormatter formatter(ScramUser user) throws GeneralSecurityException {
        return new ScramFormatter(ScramMechanism.forMechanismName(user.mechanismName()));
    }

    private static IllegalStateException unavailable(ScramUser user, GeneralSecurityException cause) {
        return new IllegalStateException("this Java runtime cannot compute " + user.mechanismName(), cause);
    }
}
