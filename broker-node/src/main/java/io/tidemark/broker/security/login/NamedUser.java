package io.tidemark.broker.security.login;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/**
 * Notes the user name that one client gives to a listener's callback handler, for the log line of a failed login (U1.9).
 * The listener configures and closes that handler.
 */
record NamedUser(AuthenticateCallbackHandler handler, Consumer<String> named) implements AuthenticateCallbackHandler {
    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                named.accept(name.getDefaultName());
            }
        }
        handler.handle(callbacks);
    }

    @Override
    public void configure(Map<String, ?> values, String mechanism, List<AppConfigurationEntry> jaas) {}

    @Override
    public void close() {}
}
