/**
 * Keeps files outside the cluster, in a directory or an S3 bucket. {@link io.tidemark.common.store.Store} is the entry. This
 * package knows nothing about the content of the files, and is the only one that uses the AWS SDK.
 */
package io.tidemark.common.store;
