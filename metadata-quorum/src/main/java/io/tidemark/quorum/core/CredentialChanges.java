package io.tidemark.quorum.core;

import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ClusterSecretSet;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialRemoved;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.QuorumCommand.AlterScramCredentials;
import io.tidemark.model.metadata.QuorumCommand.CredentialChange;
import io.tidemark.model.metadata.QuorumReply.Rows;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.Secret;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Sets and removes SCRAM credentials (U2.5). The first error of a user refuses all rows of that user. */
final class CredentialChanges {
    private CredentialChanges() {}

    static Decision decide(AccessState state, AlterScramCredentials command) {
        Cause cause = Causes.client("AlterScramCredentials", command.client());
        Map<String, Problem> problems = new HashMap<>();
        Set<String> named = new HashSet<>();
        for (CredentialChange change : command.changes()) {
            boolean repeated = !named.add(change.user().name());
            problems.computeIfAbsent(change.user().name(), name -> repeated ? twice() : problem(state, change));
        }
        List<MetadataRecord> records = new ArrayList<>();
        List<Rows.Row> rows = new ArrayList<>();
        for (CredentialChange change : command.changes()) {
            Problem problem = problems.get(change.user().name());
            rows.add(problem == null ? Rows.Row.DONE : new Rows.Row(problem.error(), problem.message()));
            if (problem == null) {
                records.add(
                        change.keys() == null
                                ? new UserScramCredentialRemoved(change.user())
                                : new UserScramCredentialSet(change.user(), change.keys()));
            }
        }
        return Decision.of(withSecret(state, command.secret(), records), new Rows(rows), cause);
    }

    /** Puts the cluster's secret before the records, if they are the first ones about credentials (U2.6). */
    static List<MetadataRecord> withSecret(AccessState state, Secret offered, List<? extends MetadataRecord> records) {
        List<MetadataRecord> all = new ArrayList<>(records);
        if (!records.isEmpty() && state.secret().length == 0) {
            all.add(0, new ClusterSecretSet(offered));
        }
        return all;
    }

    /** Returns the problem of a secret that a command offers, or null. */
    static Problem problem(Secret offered) {
        return offered.length() == Secret.RANDOM_BYTES
                ? null
                : new Problem(
                        ErrorCode.INVALID_REQUEST, "the command needs a secret of " + Secret.RANDOM_BYTES + " bytes");
    }

    private static Problem twice() {
        return new Problem(
                ErrorCode.DUPLICATE_RESOURCE, "the request names the user twice; send one request for each mechanism");
    }

    static Problem problem(AccessState state, CredentialChange change) {
        ScramUser user = change.user();
        ScramKeys keys = change.keys();
        if (user.name().isEmpty()) {
            return unacceptable("the user name must not be empty");
        } else if (!user.hasKnownMechanism()) {
            return new Problem(
                    ErrorCode.UNSUPPORTED_SASL_MECHANISM, "the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
        } else if (keys == null) {
            return state.credentials().containsKey(user)
                    ? null
                    : new Problem(
                            ErrorCode.RESOURCE_NOT_FOUND, "the user has no credential for " + user.mechanismName());
        } else if (keys.iterations() < ScramKeys.MIN_ITERATIONS || keys.iterations() > ScramKeys.MAX_ITERATIONS) {
            return unacceptable("iterations must be between " + ScramKeys.MIN_ITERATIONS + " and "
                    + ScramKeys.MAX_ITERATIONS + ", not " + keys.iterations());
        }
        return keys.storedKey().length == 0 ? unacceptable("the salted password must not be empty") : null;
    }

    private static Problem unacceptable(String message) {
        return new Problem(ErrorCode.UNACCEPTABLE_CREDENTIAL, message);
    }
}
