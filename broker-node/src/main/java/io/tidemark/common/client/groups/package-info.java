/**
 * Reads the offsets of all groups of a cluster, as a client. The driver of a mirror and the mirror tool both use it.
 */
package io.tidemark.common.client.groups;
