package io.tidemark.common.check;

import static io.tidemark.common.check.Finding.Level.DANGER;
import static io.tidemark.common.check.Finding.Level.UNKNOWN;
import static io.tidemark.common.check.Finding.Level.WARNING;

import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.config.NodeConfig;
import io.tidemark.node.HealthServer;
import io.tidemark.node.check.CheckPages;
import io.tidemark.node.check.Trials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the {@link StoreTrials} in a folder of their own, reads a bucket's rules, and deletes the folder again. The folder's name
 * begins with the time, so that a later check can delete the files of one that was killed.
 */
public final class StoreCheck {
    private static final Pattern FOLDER = Pattern.compile(Store.CHECKS + "(\\d{1,18})-.*");
    private static final long ABANDONED_MS = TimeUnit.HOURS.toMillis(1);

    private final boolean load;
    private final List<Finding> findings = new ArrayList<>();
    private volatile String step = "opening the store";
    private volatile boolean cancelled;

    private interface Trial {
        Finding run() throws IOException;
    }

    /** Opens a store. */
    public interface Opener {
        Store open() throws StoreException;
    }

    /** @param load false leaves out the largest file */
    public StoreCheck(boolean load) {
        this.load = load;
    }

    /** Adds the page with which {@code cluster check} lets a broker try the store of its cold tier, if it has one. */
    public static void addPage(HealthServer server, NodeConfig node) {
        node.broker()
                .flatMap(config -> config.tier().url())
                .ifPresent(url -> server.addForOperator(
                        CheckPages.STORE,
                        new Trials(query ->
                                new StoreCheck("true".equals(query.get("load"))).run(() -> Store.openForBroker(url)))));
    }

    /** Returns the step that runs now, for a line of progress. May be called on any thread. */
    public String step() {
        return step;
    }

    /** Lets {@link #run} skip the remaining trials, and delete its files. May be called on any thread. */
    public void cancel() {
        cancelled = true;
    }

    public List<Finding> run(Opener opener) {
        try (Store store = opener.open()) {
            String folder = Store.CHECKS + System.currentTimeMillis() + "-" + UUID.randomUUID() + "/";
            StoreTrials trials = new StoreTrials(store, folder);
            try {
                tryAll(store, trials);
            } finally {
                step = "deleting the files of the check";
                deleteFiles(store, folder, trials.written());
            }
            store.bucket().ifPresent(bucket -> findings.add(expiry(store, bucket)));
            store.bucket().ifPresent(bucket -> findings.add(versioning(store)));
        } catch (StoreException e) {
            findings.add(refused("store-access", "the store", "It cannot be opened.", e));
        }
        return findings;
    }

    private void tryAll(Store store, StoreTrials trials) {
        // All other trials use the files of the first one.
        if (!attempt(store, "store-write", "writing and reading", trials::writeAndRead)) {
            return;
        }
        attempt(store, "store-listing", "listing", trials::list);
        attempt(store, "store-ranges", "reading ranges", trials::readRanges);
        store.bucket()
                .ifPresent(bucket ->
                        attempt(store, "store-checksum", "sending a wrong checksum", () -> trials.damage(bucket)));
        if (load) {
            attempt(store, "store-size", "writing and reading the largest file", trials::writeLargest);
        }
        attempt(store, "store-deletion", "deleting", trials::delete);
    }

    /** Returns true if the trial has run and found no danger. */
    private boolean attempt(Store store, String check, String name, Trial trial) {
        if (cancelled) {
            return false;
        }
        step = name;
        Finding finding;
        try {
            finding = trial.run();
        } catch (StoreException e) {
            finding = refused(check, store.location(), "The trial of " + name + " has failed.", e);
        } catch (IOException e) {
            finding = UNKNOWN.of(
                    check,
                    store.location(),
                    "The temporary file for " + name + " cannot be written: " + e + ".",
                    "The trial was left out.",
                    "Make room in " + System.getProperty("java.io.tmpdir") + ".");
        }
        findings.add(finding);
        return !finding.is(DANGER);
    }

    /** The message of a store names the remedy. */
    private static Finding refused(String check, String subject, String measured, StoreException failure) {
        return DANGER.of(
                check,
                subject,
                measured,
                "Backups and the cold tier fail in the same way, and a broker's disk fills while its uploads wait.",
                failure.getMessage());
    }

    private void deleteFiles(Store store, String folder, List<String> written) {
        try {
            for (String name : written) {
                store.delete(name);
            }
            for (Store.Entry file : store.list(Store.CHECKS)) {
                Matcher begun = FOLDER.matcher(file.name());
                if (begun.matches() && Long.parseLong(begun.group(1)) < System.currentTimeMillis() - ABANDONED_MS) {
                    store.delete(file.name());
                }
            }
            store.discardAbandoned(Store.CHECKS);
        } catch (StoreException e) {
            findings.add(WARNING.of(
                    "store-cleanup",
                    store.location(),
                    "The check could not delete its files.",
                    "They take room in the folder " + folder + ", if they were written.",
                    "Delete that folder."));
        }
    }

    private static Finding expiry(Store store, Store.Bucket bucket) {
        Optional<Store.RiskyRules> rules = bucket.riskyRules();
        if (rules.isEmpty()) {
            return UNKNOWN.of(
                    "store-expiry",
                    store.location(),
                    "The server does not show the bucket's lifecycle rules.",
                    "A rule that expires or archives files would lose backups and tiered records.",
                    "Make sure that the bucket has none, or grant the right s3:GetLifecycleConfiguration.");
        }
        List<String> expiring = rules.get().expiring();
        List<String> tiering = rules.get().tiering();
        if (!expiring.isEmpty()) {
            return DANGER.of(
                    "store-expiry",
                    store.location(),
                    "These lifecycle rules expire or archive its files: " + String.join(", ", expiring) + ".",
                    "Backups and tiered topics lose files that they still need.",
                    "Remove the days and the date from each Expiration, and each transition to an archive.");
        } else if (!tiering.isEmpty()) {
            return UNKNOWN.of(
                    "store-expiry",
                    store.location(),
                    "These lifecycle rules move its files to Intelligent-Tiering: " + String.join(", ", tiering) + ".",
                    "If the bucket has an archive tier for that class, restores and reads of old records fail months later.",
                    "Make sure that \"aws s3api list-bucket-intelligent-tiering-configurations\" shows neither"
                            + " ARCHIVE_ACCESS nor DEEP_ARCHIVE_ACCESS for these files.");
        }
        return Finding.ok("store-expiry", store.location(), "No lifecycle rule expires or archives its files.");
    }

    private static Finding versioning(Store store) {
        Store.Versioning versioning = store.versioning();
        if (versioning.warning(store).isEmpty()) {
            return Finding.ok(
                    "store-versioning",
                    store.location(),
                    versioning == Store.Versioning.NONE
                            ? "The bucket shows no versioning."
                            : "The bucket has versioning, and rules that remove old versions.");
        }
        return WARNING.of(
                "store-versioning",
                store.location(),
                versioning == Store.Versioning.ENDLESS
                        ? "The bucket has versioning, and no rule removes old versions."
                        : "The bucket has versioning, and its rules cannot be read.",
                "Without such a rule the bucket keeps every deleted file, and grows without end.",
                "Give it the lifecycle rules NoncurrentVersionExpiration and ExpiredObjectDeleteMarker.");
    }
}
