package io.tidemark.broker.net;

import io.tidemark.broker.security.login.UsedPassword;
import io.tidemark.model.metadata.AccessState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Ends the connections of a listener whose password has been replaced or deleted (U2.13). It works at a login and at a
 * change of the credentials, so requests cost nothing. Thread-safe.
 */
public final class PasswordWatch {
    /**
     * @param asBroker the client if it has logged in as brokers do; else null
     * @param end may be called on any thread
     */
    record Session(UsedPassword password, Caller asBroker, Runnable end) {}

    private record Known(AccessState access, Predicate<Caller> mayReplicate) {}

    private final Map<LoginSteps, Session> sessions = new ConcurrentHashMap<>();

    /** Null before the first image. */
    private volatile Known known;

    /**
     * Called with each image, before a login can see it.
     *
     * @param mayReplicate true for a client with CLUSTER_ACTION
     */
    public void follow(AccessState access, Predicate<Caller> mayReplicate) {
        Known before = known;
        known = new Known(access, mayReplicate);
        if (before == null || before.access.credentials() != access.credentials()) {
            sessions.forEach(this::check);
        }
    }

    /** Also ends a session whose password has changed during its login. */
    void watch(LoginSteps connection, Session session) {
        sessions.put(connection, session);
        check(connection, session);
    }

    void forget(LoginSteps connection) {
        sessions.remove(connection);
    }

    /** A broker learns its new password only at its next start, so replication would stop on all brokers at once. */
    private void check(LoginSteps connection, Session session) {
        Known now = known;
        if (now != null
                && !session.password.isIn(now.access)
                && (session.asBroker == null || !now.mayReplicate.test(session.asBroker))
                && sessions.remove(connection, session)) {
            session.end.run();
        }
    }
}
