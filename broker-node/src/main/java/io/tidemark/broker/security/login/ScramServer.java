package io.tidemark.broker.security.login;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramMessages;

/**
 * The server's half of one SCRAM exchange (RFC 5802, U2.6). Unlike Kafka's, it accepts the repeated nonce of librdkafka
 * before 2.6.1, and it does not reveal whether a user exists. The messages of its exceptions are for the log only.
 */
final class ScramServer implements SaslServer {
    private static final int MAX_MESSAGE_BYTES = 2 << 10;

    private final ScramMechanism mechanism;
    private final CallbackHandler credentials;
    private final ScramUsers users;

    private ScramFormatter formatter;
    private ScramMessages.ClientFirstMessage hello;
    private ScramMessages.ServerFirstMessage challenge;
    private ScramCredential credential;
    private String user;
    private boolean known;
    private boolean complete;

    ScramServer(ScramMechanism mechanism, CallbackHandler credentials, ScramUsers users) {
        this.mechanism = mechanism;
        this.credentials = credentials;
        this.users = users;
    }

    @Override
    public byte[] evaluateResponse(byte[] message) throws SaslException {
        if (message.length > MAX_MESSAGE_BYTES) {
            throw new SaslException("the client's message has more than " + MAX_MESSAGE_BYTES + " bytes");
        }
        try {
            return challenge == null ? challenge(message) : verify(message);
        } catch (Refusal e) {
            throw new SaslException(e.getMessage());
        } catch (GeneralSecurityException | IOException | UnsupportedCallbackException | RuntimeException e) {
            // The cause is left out, because it can quote the message with its proof.
            throw new SaslException(
                    "the client's message cannot be evaluated (" + e.getClass().getSimpleName() + ")");
        }
    }

    private byte[] challenge(byte[] message)
            throws GeneralSecurityException, IOException, UnsupportedCallbackException, Refusal {
        formatter = new ScramFormatter(mechanism);
        hello = new ScramMessages.ClientFirstMessage(message);
        user = ScramFormatter.username(hello.saslName());
        ScramCredentialCallback found = new ScramCredentialCallback();
        credentials.handle(new Callback[] {new NameCallback("user", user), found});
        if (!hello.authorizationId().isEmpty() && !hello.authorizationId().equals(hello.saslName())) {
            throw new Refusal("the client asks to act as another user");
        }
        if (hello.extensions().tokenAuthenticated()) {
            throw new Refusal("there are no delegation tokens");
        }
        // Computed for every user, so that the time of the answer tells nothing either.
        ScramCredential standIn = users.standIn(mechanism, user);
        known = found.scramCredential() != null;
        credential = known ? found.scramCredential() : standIn;
        challenge = new ScramMessages.ServerFirstMessage(
                hello.nonce(), formatter.secureRandomString(), credential.salt(), credential.iterations());
        return challenge.toBytes();
    }

    private byte[] verify(byte[] message) throws GeneralSecurityException, SaslException, Refusal {
        ScramMessages.ClientFinalMessage last = new ScramMessages.ClientFinalMessage(message);
        if (!last.nonce().equals(challenge.nonce()) && !last.nonce().equals(hello.nonce() + challenge.nonce())) {
            throw new Refusal("the nonce belongs to another exchange");
        }
        if (!repeatsHeader(new String(last.channelBinding(), StandardCharsets.UTF_8))) {
            throw new Refusal("the channel binding differs from the first message");
        }
        byte[] signature = formatter.clientSignature(credential.storedKey(), hello, challenge, last);
        boolean fits = MessageDigest.isEqual(formatter.storedKey(signature, last.proof()), credential.storedKey());
        if (!fits || !known) {
            throw new Refusal(known ? "the password is wrong" : "the user has no credential for this mechanism");
        }
        complete = true;
        return new ScramMessages.ServerFinalMessage(
                        null, formatter.serverSignature(credential.serverKey(), hello, challenge, last))
                .toBytes();
    }

    /**
     * The header can name no other identity than the user's, so it makes no difference whether a client repeats that
     * name as RFC 5802 says, leaves it out, or drops the "a=" as Kafka's classes do. Kafka accepts all three.
     */
    private boolean repeatsHeader(String binding) {
        return binding.equals("n,a=" + hello.authorizationId() + ",")
                || binding.equals("n,,")
                || binding.equals(hello.gs2Header());
    }

    /** Returns the password of a complete exchange; null if it is not one of the metadata. */
    UsedPassword password() {
        return credential instanceof ScramUsers.Stored stored ? stored.password : null;
    }

    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;

        Refusal(String reason) {
            super(reason, null, false, false);
        }
    }

    @Override
    public String getMechanismName() {
        return mechanism.mechanismName();
    }

    @Override
    public boolean isComplete() {
        return complete;
    }

    @Override
    public String getAuthorizationID() {
        if (!complete) {
            throw new IllegalStateException("the exchange is not complete");
        }
        return user;
    }

    @Override
    public Object getNegotiatedProperty(String name) {
        return null;
    }

    @Override
    public byte[] unwrap(byte[] incoming, int offset, int length) {
        throw new IllegalStateException("SCRAM protects no data");
    }

    @Override
    public byte[] wrap(byte[] outgoing, int offset, int length) {
        throw new IllegalStateException("SCRAM protects no data");
    }

    @Override
    public void dispose() {
        credential = null;
    }
}
