package io.tidemark.drill.run;

import com.google.common.collect.Maps;
import io.tidemark.drill.ReadBack;
import io.tidemark.drill.judge.ExactlyOnce;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.judge.Promises;
import io.tidemark.drill.judge.RestoredRecords;
import io.tidemark.drill.plan.Drill;
import io.tidemark.node.ClientSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/**
 * Ends a drill that has taken backups: restores the last one into a new cluster, and reads that cluster as the drill's
 * clients would. {@link RestoredRecords} and {@link ExactlyOnce} judge what they get.
 *
 * @param lost the drill's cluster, which is stopped by now
 * @param work the directory of the new cluster
 */
record RestoredCluster(Drill drill, DrillCluster lost, RepeatedBackups backups, ClusterMaker maker, Path work) {
    /** @param original the partitions of the lost cluster, at the end of the load */
    Findings judge(List<Promises> original, Processors processors) {
        DrillCluster cluster = start();
        Findings findings = new Findings();
        long cutMs = backups.last().path("timeMs").asLong();
        for (Promises promises : original) {
            RestoredRecords.judge(
                    promises, cutMs, ReadBack.all(cluster.bootstrap(), promises.partition(), 0), findings);
        }
        try (Admins admins = new Admins(cluster.bootstrap())) {
            processors.judgeRestored(cluster.bootstrap(), admins, findings);
        }
        cluster.down();
        return findings;
    }

    /** Starts the new cluster and restores the backup. The drill's clients log in there from now on. */
    DrillCluster start() {
        boolean secure = Files.exists(lost.clientFile("drill"));
        DrillCluster cluster = maker.makeSecond(drill, secure, work);
        backups.restore(cluster);
        if (secure) {
            logInAsRestoredUser(cluster);
        }
        return cluster;
    }

    /** Lets the drill's clients trust the new cluster, and keep their password. Their user and ACLs are from the backup. */
    private void logInAsRestoredUser(DrillCluster cluster) {
        Properties settings = new Properties();
        settings.putAll(ClientSettings.read(cluster.clientFile("admin")));
        settings.putAll(Maps.filterKeys(ClientSettings.read(lost.clientFile("drill")), key -> key.startsWith("sasl.")));
        Path file = cluster.clientFile("admin").resolveSibling("drill.properties");
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        System.setProperty(ClientSettings.FILE, file.toString());
    }
}
