package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.ConfigResource;

/** The part of the metadata that a reader with Describe on the cluster may see. */
public interface Sight {
    boolean topic(String name);

    /** The settings of {@link ConfigResource#CLUSTER_DEFAULT} also stand for the quotas of clients. */
    boolean settings(ConfigResource resource);
}
