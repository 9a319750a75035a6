package io.tidemark.broker.security.login;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;

/**
 * The server's half of one OAUTHBEARER exchange (RFC 7628, U2.9). Kafka's compares the authorization identity with the
 * token's principal without decoding it, and so refuses every name with "=" or ",".
 */
final class TokenServer extends OAuthBearerSaslServer {
    private static final Pattern ENCODED_IDENTITY = Pattern.compile("n,a=([^,=]*+=[^,]*+),");

    TokenServer(CallbackHandler validator) {
        super(validator);
    }

    @Override
    public byte[] evaluateResponse(byte[] message) throws SaslException {
        Matcher header = ENCODED_IDENTITY.matcher(new String(message, StandardCharsets.UTF_8));
        if (!header.lookingAt()) {
            return super.evaluateResponse(message);
        }
        String identity = header.group(1);
        byte[] answer = super.evaluateResponse(header.replaceFirst("n,,").getBytes(StandardCharsets.UTF_8));
        if (isComplete()
                && !identity.equals(getAuthorizationID().replace("=", "=3D").replace(",", "=2C"))) {
            dispose();
            throw new SaslAuthenticationException("Authentication failed: the client asks to act as another user");
        }
        return answer;
    }
}
