package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.ConfigResource;

/**
 * Says which topics and settings a console user with DESCRIBE on the cluster may see. {@link EventSearch} leaves all
 * others out of the history.
 */
public interface Sight {
    boolean topic(String name);

    /** The settings of {@link ConfigResource#CLUSTER_DEFAULT} also stand for the quotas of clients. */
    boolean settings(ConfigResource resource);
}
