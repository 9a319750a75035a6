package io.tidemark.broker.security.login;

import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;

/** The SCRAM credential of the metadata that a login has proved. */
public record UsedPassword(ScramUser user, ScramKeys keys) {
    /** False once the password has been replaced or deleted. */
    public boolean isIn(AccessState access) {
        return keys.equals(access.credentials().get(user));
    }
}
