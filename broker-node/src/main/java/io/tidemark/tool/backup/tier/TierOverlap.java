package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.common.store.Store;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.TierView;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.tool.backup.format.BackupException;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Keeps a restore from uploading into the folder of the cold tier that it reads (W12). Users delete that folder after a
 * restore, and would delete the only copy of the restored cold records with it.
 */
public final class TierOverlap {
    private TierOverlap() {}

    /**
     * Fails if the cluster's files would lie in that folder.
     *
     * @param formerId the cluster whose folder in {@code read} is restored
     * @param here the cold tier of the cluster that the topics are restored into
     */
    public static void check(Store read, String formerId, TierView here, Consumer<String> warnings) throws IOException {
        if (here.store().isEmpty()) {
            return;
        }
        String former = RemoteFolder.clusterPath(formerId);
        String own = RemoteFolder.clusterPath(here.clusterId());
        String shown = read.location() + "/" + former;
        // The id of a store tells it from any other, whatever its path or server. It exists from the first use on (H5).
        boolean inside = here.storeId().isEmpty()
                ? (Store.place(here.store()) + own).startsWith(Store.place(read.location()) + former)
                : read.list(former).stream()
                        .anyMatch(file ->
                                file.name().endsWith(RemoteFolder.storeIdPath(here.clusterId(), here.storeId())));
        if (inside) {
            throw new BackupException("this cluster would upload the restored topics into " + shown
                    + ", the folder that this restore reads; deleting the old files would then delete the new ones."
                    + " Give the cluster another id or another " + TierConfig.URL
                    + ", restore from a copy of that folder without store-id/, or add --config " + Tiering.ENABLE
                    + "=false");
        } else if (here.storeId().isEmpty() && own.equals(former)) {
            warnings.accept("this cluster has the id of the one that is restored. If its store " + here.store()
                    + " is another path to " + read.location() + ", never delete " + shown);
        }
    }
}
