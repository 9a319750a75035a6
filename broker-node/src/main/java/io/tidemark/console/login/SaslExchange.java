package io.tidemark.console.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.broker.net.Caller;
import io.tidemark.broker.security.login.Login;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.utils.Utils;

/**
 * Verifies a password or token from the console's login form. It plays the client in the listener's own SASL exchange,
 * in memory, so the console accepts the same credentials as that listener. Blocks.
 */
final class SaslExchange {
    static final String PLAIN = "PLAIN";
    static final String OAUTH = "OAUTHBEARER";

    private SaslExchange() {}

    /** Returns a step that has succeeded or failed. {@code secret} is a password or a token. */
    static Login.Step run(Login login, String mechanism, String user, String secret) {
        try {
            Login.Step step = login.begin(frame(
                    new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism(mechanism)).build()));
            if (step instanceof Login.Continues) {
                step = switch (mechanism) {
                    case PLAIN -> say(login, ("\0" + user + "\0" + secret).getBytes(UTF_8));
                    case OAUTH -> say(login, ("n,,\1auth=Bearer " + secret + "\1\1").getBytes(UTF_8));
                    default -> scram(login, ScramMechanism.forMechanismName(mechanism), user, secret);
                };
            }
            // OAUTHBEARER answers a wrong token with a challenge.
            return step instanceof Login.Continues ? new Login.Failed(new byte[0], "the token is not valid") : step;
        } catch (IOException | GeneralSecurityException e) {
            return new Login.Failed(new byte[0], Login.printable(e.toString()));
        } finally {
            login.close();
        }
    }

    private static Login.Step scram(Login login, ScramMechanism mechanism, String user, String password)
            throws IOException, GeneralSecurityException {
        ScramSaslClient client = new ScramSaslClient(mechanism, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(user);
                } else if (callback instanceof PasswordCallback wanted) {
                    wanted.setPassword(password.toCharArray());
                }
            }
        });
        Login.Step first = say(login, client.evaluateChallenge(new byte[0]));
        if (!(first instanceof Login.Continues)) {
            return first;
        }
        AbstractResponse challenge = AbstractResponse.parseResponse(
                ByteBuffer.wrap(first.send()).position(Integer.BYTES), header(ApiKeys.SASL_AUTHENTICATE));
        return say(login, client.evaluateChallenge(((SaslAuthenticateResponse) challenge).saslAuthBytes()));
    }

    private static Login.Step say(Login login, byte[] message) {
        return login.next(frame(
                new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(message)).build()));
    }

    private static byte[] frame(AbstractRequest request) {
        return Utils.toArray(request.serializeWithHeader(header(request.apiKey())));
    }

    private static RequestHeader header(ApiKeys api) {
        return new RequestHeader(api, api.latestVersion(false), Caller.CLIENT_ID, 0);
    }
}
