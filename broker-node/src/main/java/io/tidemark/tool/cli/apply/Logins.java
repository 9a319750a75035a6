package io.tidemark.tool.cli.apply;

import com.google.common.collect.Lists;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.node.ScramSecrets;
import io.tidemark.node.UserNames;
import io.tidemark.tls.SecretFile;
import io.tidemark.tool.apply.Definitions;
import io.tidemark.tool.apply.Passwords;
import io.tidemark.tool.apply.Plan;
import io.tidemark.tool.apply.Step;
import io.tidemark.tool.apply.Step.Phase;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;

/**
 * Carries out the steps of a plan that concern passwords and certificates. A user's files are written before the cluster learns
 * the password, so that an interruption cannot lose a generated one.
 */
final class Logins {
    private static final String PASSWORD_FILE = "password";
    private static final String KEY_FILE = "user.pem";

    private final Cluster cluster;
    private final ClusterReader reader;
    private final Plan plan;
    private final Definitions files;
    private final Map<String, String> passwords;

    /** Null unless {@code tidemark cluster secure} has set up this cluster, and so can write all files of clients. */
    private final Inventory secured;

    /** Has a folder for each user; null if there is none. */
    private final Path folder;

    /** @param chosenFolder takes the generated passwords in place of the inventory's folder; may be null */
    Logins(Cluster cluster, PlanCommand.Planned planned, Optional<Inventory> inventory, Path chosenFolder) {
        this.cluster = cluster;
        this.reader = planned.reader();
        this.plan = planned.plan();
        this.files = planned.files();
        this.passwords = new HashMap<>(planned.passwords().byUser());
        this.secured = inventory
                .filter(one -> chosenFolder == null && one.users().isPresent())
                .orElse(null);
        this.folder = secured == null ? chosenFolder : secured.users().orElseThrow();
    }

    private List<String> usersIn(Phase phase) {
        return plan.in(phase, Step.ChangePassword.class).stream()
                .map(step -> step.subject().name())
                .toList();
    }

    private boolean hasFolder(String user) {
        return folder != null && UserNames.fitsFiles(user);
    }

    /** Returns a sentence for each password or certificate that would be made, and could not be stored. */
    List<String> refusals() {
        List<String> refusals = new ArrayList<>();
        for (String name : usersIn(Phase.PASSWORDS)) {
            Definitions.User user = files.users().get(name);
            if (!passwords.containsKey(name) && user.password().optional() && !hasFolder(name)) {
                refusals.add(user.place() + ": there is no place for a generated password of " + name + "; "
                        + (folder == null ? "give --client-files DIR, " : "") + Passwords.remedy(user.password()));
            }
            if (secured != null
                    && hasFolder(name)
                    && Files.exists(folder.resolve(name).resolve(KEY_FILE))) {
                refusals.add(user.place() + ": " + name + " has a certificate, and cannot have a password too; choose"
                        + " another name, or first run: tidemark cluster user remove " + name);
            }
        }
        for (Step.IssueCertificate step : plan.all(Step.IssueCertificate.class)) {
            if (secured == null || !UserNames.fitsFiles(step.name()) || UserNames.isReserved(step.name())) {
                refusals.add(files.placeOf(step.subject()).orElseThrow() + ": " + step.name()
                        + " can get a certificate only with the inventory of a cluster that 'tidemark cluster secure' has"
                        + " set up, and under a plain name; if you issue it yourself, write tls-external");
            }
        }
        return refusals;
    }

    void writeFiles() throws IOException {
        complete(
                plan.all(Step.IssueCertificate.class).stream()
                        .map(Step.IssueCertificate::name)
                        .toList(),
                "--cert");
        List<String> written = new ArrayList<>();
        for (String user : usersIn(Phase.PASSWORDS)) {
            // A given password is stored only where it keeps the files of clients up to date.
            if (hasFolder(user) && (secured != null || !passwords.containsKey(user))) {
                Path file = folder.resolve(user).resolve(PASSWORD_FILE);
                if (!passwords.containsKey(user)) {
                    passwords.put(
                            user, Files.exists(file) ? Files.readString(file).strip() : ScramSecrets.newPassword());
                }
                SecretFile.write(file, passwords.get(user) + "\n");
                written.add(user);
            }
        }
        complete(written);
    }

    private void complete(List<String> users, String... options) throws IOException {
        if (secured != null && !users.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("user", "files"));
            words.addAll(users);
            words.addAll(List.of(options));
            secured.facts().ask(words.toArray(String[]::new));
        }
    }

    /** Says where the files of new logins are, if there are any. */
    Optional<String> whereFilesAre() {
        boolean any = !plan.all(Step.IssueCertificate.class).isEmpty()
                || usersIn(Phase.PASSWORDS).stream()
                        .anyMatch(user -> hasFolder(user) && Files.exists(folder.resolve(user)));
        return any
                ? Optional.of("the files for the clients of each user are in " + folder.resolve("NAME"))
                : Optional.empty();
    }

    /** Sets the passwords of a phase for both mechanisms, or removes them. */
    void send(Phase phase, BiConsumer<Subject, KafkaFuture<?>> await) throws IOException {
        List<String> users = usersIn(phase);
        if (users.isEmpty()) {
            return;
        }
        Map<String, List<ScramMechanism>> present = reader.mechanisms();
        // A request may name a user only once. The mechanism of the clients' files comes first.
        for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_512, ScramMechanism.SCRAM_SHA_256)) {
            List<UserScramCredentialAlteration> rows = new ArrayList<>();
            for (String user : users) {
                if (phase == Phase.PASSWORDS) {
                    rows.add(new UserScramCredentialUpsertion(
                            user, new ScramCredentialInfo(mechanism, ScramKeys.MIN_ITERATIONS), passwords.get(user)));
                } else if (present.getOrDefault(user, List.of()).contains(mechanism)) {
                    rows.add(new UserScramCredentialDeletion(user, mechanism));
                }
            }
            for (List<UserScramCredentialAlteration> some : Lists.partition(rows, Changes.ROWS)) {
                cluster.admin
                        .alterUserScramCredentials(some)
                        .values()
                        .forEach((user, answer) -> await.accept(new Subject(Kind.USER, user), answer));
            }
        }
        if (phase == Phase.OLD_PASSWORDS) {
            for (String user : users) {
                // A later user of that name must not get this password again.
                if (hasFolder(user)) {
                    Files.deleteIfExists(folder.resolve(user).resolve(PASSWORD_FILE));
                }
            }
        }
    }
}
